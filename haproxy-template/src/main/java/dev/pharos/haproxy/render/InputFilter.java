package dev.pharos.haproxy.render;

import dev.pharos.discovery.model.ServiceSnapshot;
import dev.pharos.formats.registry.InstanceAttributes;
import dev.pharos.formats.registry.ServiceInstance;
import dev.pharos.haproxy.registry.HostResolver;
import dev.pharos.haproxy.registry.RegistrySnapshot;
import dev.pharos.haproxy.registry.RegistrySnapshot.PlainKey;
import dev.pharos.haproxy.registry.SettingTypes;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * The check between the registry and all templates. Services write the registry, so nothing in it is trusted: settings
 * must have their {@link SettingTypes type}, hosts must be IP addresses, other strings of a service must be single
 * words, and a plain key is one line. The rest is left out.
 *
 * @param rawServices the services whose settings the operator trusts, and that aren't checked
 * @param rawKeyPrefixes the same for plain keys
 */
public record InputFilter(Set<String> rawServices, List<String> rawKeyPrefixes) {
    /** Trusts nothing. */
    public static final InputFilter STRICT = new InputFilter(Set.of(), List.of());

    /** HAProxy balances among at most 4,095 servers. */
    private static final int MAX_INSTANCES = 4000;

    /** Both names must fit into a line of HAProxy's state file, which has 512 bytes. */
    private static final int MAX_SERVICE_CHARS = 128;

    private static final int MAX_INSTANCE_CHARS = 255;

    /** Control characters, and backslashes from which HAProxy or the function {@code json} would make them. */
    private static final Pattern LINE_BREAKING = Pattern.compile("\\p{Cc}|\\\\(?!\")");

    /** Returns the part of the snapshot that templates may see. */
    RegistrySnapshot apply(RegistrySnapshot snapshot, ServiceRejections rejections) {
        SortedMap<String, ServiceSnapshot> services = new TreeMap<>();
        snapshot.services().forEach((name, service) -> {
            if (SettingTypes.isWord(name) && SafeNames.of(name).length() <= MAX_SERVICE_CHARS) {
                services.put(name, check(name, service, reason -> rejections.add(name, reason)));
            } else {
                rejections.add(
                        name,
                        "the service is omitted: its name must be one word of up to " + MAX_SERVICE_CHARS
                                + " characters");
            }
        });
        SortedMap<String, NavigableMap<String, PlainKey>> prefixes = new TreeMap<>();
        snapshot.prefixes().forEach((prefix, keys) -> prefixes.put(prefix, check(keys)));
        return new RegistrySnapshot(snapshot.revision(), services, prefixes, snapshot.claims());
    }

    private ServiceSnapshot check(String name, ServiceSnapshot service, Consumer<String> onIgnored) {
        ServiceSnapshot checked = rawServices.contains(name)
                ? service
                : service.with(SettingTypes.check(name, service.settings(), onIgnored));
        int count = 0;
        for (ServiceInstance instance : service.instances()) {
            Optional<String> flaw = count < MAX_INSTANCES
                    ? flaw(instance)
                    : Optional.of("a service is limited to " + MAX_INSTANCES + " instances");
            if (flaw.isPresent()) {
                onIgnored.accept(
                        "the instance " + ServiceRejections.show(instance.id()) + " is omitted: " + flaw.get());
                checked = checked.without(instance.id());
            } else {
                count++;
                InstanceAttributes words = onlyWords(instance.attributes());
                checked = words.equals(instance.attributes()) ? checked : checked.with(instance.withAttributes(words));
            }
        }
        return checked;
    }

    private static Optional<String> flaw(ServiceInstance instance) {
        if (HostResolver.parseAddress(instance.host()).isEmpty()) {
            return Optional.of("its host is neither an IP address nor a resolvable name");
        }
        if (SafeNames.of(instance.id()).length() > MAX_INSTANCE_CHARS) {
            return Optional.of("its ID is too long");
        }
        return instance.ports().keySet().stream().allMatch(SettingTypes::isWord)
                ? Optional.empty()
                : Optional.of("the name of each port must be one word");
    }

    /** This isn't reported: metadata often has sentences for people, such as the result of a health check. */
    private static InstanceAttributes onlyWords(InstanceAttributes all) {
        return new InstanceAttributes(
                SettingTypes.isWord(all.zone()) ? all.zone() : "",
                SettingTypes.isWord(all.version()) ? all.version() : "",
                all.tags().stream().filter(SettingTypes::isWord).collect(Collectors.toSet()),
                all.metadata().entrySet().stream()
                        .filter(entry -> SettingTypes.isWord(entry.getKey()) && SettingTypes.isWord(entry.getValue()))
                        .collect(Collectors.toMap(Map.Entry::getKey, Map.Entry::getValue)));
    }

    private NavigableMap<String, PlainKey> check(Map<String, PlainKey> keys) {
        NavigableMap<String, PlainKey> checked = new TreeMap<>();
        keys.forEach((name, key) -> {
            if (rawKeyPrefixes.stream().anyMatch(name::startsWith)) {
                checked.put(name, key);
            } else if (!LINE_BREAKING.matcher(name).find()) {
                String line = LINE_BREAKING.matcher(key.value()).replaceAll(" ").strip();
                checked.put(name, new PlainKey(name, line, key.revision()));
            }
        });
        return checked;
    }
}
