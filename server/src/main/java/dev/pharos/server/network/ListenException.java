package dev.pharos.server.network;

import com.google.common.base.Throwables;
import java.util.Locale;
import java.util.OptionalInt;

/** An address can't be listened on. The message contains the address and the reason, in the format of Go programs. */
public final class ListenException extends RuntimeException {
    private static final long serialVersionUID = 1L;
    private static final String ADDRESS_IN_USE = "address already in use";

    private final int takenPort;

    private ListenException(String message, Throwable cause, int takenPort) {
        super(message, cause);
        this.takenPort = takenPort;
    }

    /** The port, if another socket already listens on it. */
    public OptionalInt takenPort() {
        return takenPort == 0 ? OptionalInt.empty() : OptionalInt.of(takenPort);
    }

    static ListenException unknownHost(ListenAddress.Tcp address) {
        return new ListenException(
                "listen tcp: lookup " + address.host() + ": no such host", new Throwable("unresolved"), 0);
    }

    static ListenException unsupported(ListenAddress address) {
        return new ListenException(
                "listen " + address + ": unix sockets are not supported on this platform",
                new UnsupportedOperationException("epoll"),
                0);
    }

    static ListenException bind(ListenAddress address, Throwable failure) {
        String reason = reason(Throwables.getRootCause(failure));
        int takenPort = reason.equals(ADDRESS_IN_USE) && address instanceof ListenAddress.Tcp tcp ? tcp.port() : 0;
        return new ListenException("listen " + address + ": bind: " + reason, failure, takenPort);
    }

    /** Native error messages start with the system call and error number, which are removed. */
    private static String reason(Throwable cause) {
        String message = cause.getMessage();
        if (message == null) {
            return cause.getClass().getSimpleName();
        }
        return message.substring(message.lastIndexOf(": ") + 1).strip().toLowerCase(Locale.ROOT);
    }
}
