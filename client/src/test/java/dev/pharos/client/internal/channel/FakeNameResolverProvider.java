package dev.pharos.client.internal.channel;

import io.grpc.EquivalentAddressGroup;
import io.grpc.NameResolver;
import io.grpc.NameResolverProvider;
import io.grpc.NameResolverRegistry;
import io.grpc.Status;
import io.grpc.StatusOr;
import java.net.SocketAddress;
import java.net.URI;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** Resolves one name to several addresses while it is open. It replaces DNS for the whole process. */
final class FakeNameResolverProvider extends NameResolverProvider implements AutoCloseable {
    private static final int HIGHEST_PRIORITY = 10;

    private final List<EquivalentAddressGroup> addresses;
    private volatile boolean isRemoved;

    FakeNameResolverProvider(SocketAddress... addresses) {
        this.addresses =
                List.of(addresses).stream().map(EquivalentAddressGroup::new).toList();
        NameResolverRegistry.getDefaultRegistry().register(this);
    }

    /** The port is ignored: each address has its own. */
    String endpoint() {
        return "members.test:2379";
    }

    /** Makes later lookups fail. */
    void removeName() {
        isRemoved = true;
    }

    @Override
    protected boolean isAvailable() {
        return true;
    }

    @Override
    protected int priority() {
        return HIGHEST_PRIORITY;
    }

    @Override
    public String getDefaultScheme() {
        return "dns";
    }

    @Override
    public NameResolver newNameResolver(URI target, NameResolver.Args args) {
        return new FakeNameResolver();
    }

    private final class FakeNameResolver extends NameResolver {
        private @Nullable Listener2 listener;

        @Override
        public String getServiceAuthority() {
            return "members.test";
        }

        @Override
        public void start(Listener2 listener) {
            this.listener = listener;
            refresh();
        }

        @Override
        public void refresh() {
            Status unknown = Status.UNAVAILABLE.withDescription("no such name");
            Objects.requireNonNull(listener)
                    .onResult(ResolutionResult.newBuilder()
                            .setAddressesOrError(
                                    isRemoved ? StatusOr.fromStatus(unknown) : StatusOr.fromValue(addresses))
                            .build());
        }

        @Override
        public void shutdown() {
            // Nothing to close.
        }
    }

    @Override
    public void close() {
        NameResolverRegistry.getDefaultRegistry().deregister(this);
    }
}
