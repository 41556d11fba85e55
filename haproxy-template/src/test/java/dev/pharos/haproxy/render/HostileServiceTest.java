package dev.pharos.haproxy.render;

import static dev.pharos.haproxy.TestSnapshots.instance;
import static dev.pharos.haproxy.TestSnapshots.members;
import static dev.pharos.haproxy.TestSnapshots.settings;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.Gson;
import dev.pharos.discovery.model.ServiceSnapshot;
import dev.pharos.formats.registry.DiscoveryJsonCodec;
import dev.pharos.formats.registry.MalformedValueException;
import dev.pharos.haproxy.config.Bind;
import dev.pharos.haproxy.config.ConfigSection;
import dev.pharos.haproxy.config.HaproxyConfig;
import dev.pharos.haproxy.config.ServerLine;
import dev.pharos.haproxy.files.ConfigValidator;
import dev.pharos.haproxy.files.ShellCommand.CommandResult;
import dev.pharos.haproxy.registry.Claim;
import dev.pharos.haproxy.registry.RegistrySnapshot;
import dev.pharos.haproxy.rig.RealHaproxy;
import dev.pharos.testkit.selection.Campaigns;
import dev.pharos.wire.value.Bytes;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Whatever one service writes, the real HAProxy accepts the configuration, and the sections, ports and routes of the
 * others stay as they are.
 */
@Tag("long")
final class HostileServiceTest {
    private static final int ROUNDS = Campaigns.length(100, 1_000);
    private static final String PROGRAM = "\nglobal\n master-worker\nprogram p\n command id\nbackend rest";
    private static final List<String> REQUESTS = List.of(
            "shop/", "shop/a", "shop.example.org/a", "pay.example.org/", "pay.example.org/login", "www.org/pay/a");

    private static final String NAMES =
            "orders|orders|orders|no-service|http|stats|from|_http|global|MASTER|pay|www|Shop"
                    + "|shop.admin|pay.example.org|é|a,b|a@b|-|1";
    private static final String IDS = "a|b|a b|_a_20b|a_b-806c5cd3|Aa|BB|slot1|check|::1:80|" + "x".repeat(255);
    private static final String HOSTS = "10.0.0.1|10.0.0.2|::1|0.0.0.0|::|1:2:3:4:5:6:7::|::ffff:1:2|a..b|999.1.1.1|1:1"
            + "|unix@/a|fd@1|/run/a|$HOME|fe80::1%lo";
    private static final String TIMES = "0|1|1us|100ms|2s|24d|25d|2147483648|9999999999d|1.5s|-1";
    private static final String NUMBERS = "0|1|007|256|1000|1000000|1000001|2147483648|-1";
    private static final String NOISE =
            PROGRAM + "|\n|\r|\0| |\t|#|\"|'|\\|\\n|$A|${A}|%|%[src]|;|{|}|,|:|-|.|/|(|)|\u001f|\u2028|\ud800|"
                    + " a".repeat(70) + "|" + "9".repeat(3000);

    /** Values at the edges of each type. */
    private static final Map<String, String> SETTINGS = new TreeMap<>(Map.ofEntries(
            Map.entry("mode", "http|grpc|tcp|health"),
            Map.entry(
                    "port",
                    "80|*:80|0.0.0.0:5432|[::]:5432|[0::0]:80|:8404|9000|[::1]:9000|0|65536|1-9000|9,80|a:1|/a"),
            Map.entry(
                    "hosts",
                    "shop|SHOP.example.org|shop/a|pay.example.org/login|www.org/pay/|www.org" + "|a.org/%20,b.org"),
            Map.entry("share-with", "shop|payments"),
            Map.entry("route", "on|off"),
            Map.entry("target", "http|other"),
            Map.entry("zone", "a|b"),
            Map.entry(
                    "balance",
                    "first|source|leastconn|random(2)|random(0)|uri|uri len 1 depth 2 whole path-only"
                            + "|uri len 0|url_param a check_post|url_param|hdr(a) use_domain_only"
                            + "|hdr()|rdp-cookie(a)|hash a"),
            Map.entry("sticky", "cookie|source|off"),
            Map.entry("check", "tcp|http|http|grpc|off"),
            Map.entry("check-path", "/|/a?b=%20&c|/%|a"),
            Map.entry("check-status", "200|200,300-399|399-200|200,|0"),
            Map.entry("check-service", "a.B|" + "a".repeat(100) + "|" + "a".repeat(127)),
            Map.entry("check-every", TIMES),
            Map.entry("slow-start", TIMES),
            Map.entry("timeout-connect", TIMES),
            Map.entry("timeout-server", TIMES),
            Map.entry("timeout-client", TIMES),
            Map.entry("timeout-queue", TIMES),
            Map.entry("timeout-tunnel", TIMES),
            Map.entry("rise", NUMBERS),
            Map.entry("fall", NUMBERS),
            Map.entry("maxconn", NUMBERS),
            Map.entry("frontend-lines", "bind :80"),
            Map.entry("backend-lines", PROGRAM),
            Map.entry("server-options", "track shop/a")));

    private static final RegistrySnapshot OTHERS = add(
            add(
                    add(RegistrySnapshot.EMPTY, "shop", members(instance("shop", "a", 1))),
                    "payments",
                    members(instance("payments", "a", 2)).with(settings("hosts", "pay.example.org,www.org/pay"))),
            "db",
            members(instance("db", "a", 3)).with(settings("mode", "tcp", "port", "5432")));

    @TempDir
    private Path folder;

    private Random random = new Random(0);

    private static RegistrySnapshot add(RegistrySnapshot snapshot, String name, ServiceSnapshot service) {
        List<Claim> claims = new ArrayList<>(snapshot.claims());
        claims.addAll(Claim.of(name, service.settings()));
        return snapshot.with(name, service).withClaims(claims);
    }

    @Test
    @Tag("campaign")
    void random_records_harm_nobody_else() throws Exception {
        List<TemplateRenderer> renderers = List.of(renderer(Map.of()), renderer(Map.of("slots", "2", "zone", "a")));
        for (int seed = 0; seed < ROUNDS; seed++) {
            random = new Random(seed * 0x9E3779B97F4A7C15L);
            String name = pick(NAMES).replace('/', '-');
            assertHarmless("seed " + seed, renderers.get(seed % 2), name, randomService(name));
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"balance", "check-path", "timeout-server", "port", "backend-lines", "server-options"})
    void a_setting_cannot_start_a_program(String setting) throws Exception {
        String value =
                Map.of("balance", "first", "timeout-server", "1s", "port", "9").getOrDefault(setting, "");
        RenderResult result = assertHarmless(
                "orders",
                members(instance("orders", "a", 1)).with(settings("check", "http", setting, value + PROGRAM)));
        assertThat(result.rejected().get("orders")).startsWith("the setting " + setting + " is ignored");
    }

    @Test
    void similar_ids_get_different_names_and_numbers() throws Exception {
        ServiceSnapshot orders = members().with(settings("balance", "source"));
        for (String id : IDS.split("\\|", -1)) {
            orders = orders.with(instance("orders", id, 1));
        }
        assertThat(assertHarmless("orders", orders).rejected()).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(strings = {"no-service", "http", "stats", "from"})
    void a_service_may_be_named_like_a_section(String name) throws Exception {
        RenderResult result =
                assertHarmless(name, members(instance(name, "a", 1)).with(settings("port", "9000")));
        assertThat(serviceOf(result, name + "/")).isEqualTo("_" + name);
    }

    @Test
    void instances_and_their_weights_are_limited() {
        ServiceSnapshot orders = members();
        for (int each = 0; each < 4001; each++) {
            orders = orders.with(instance("orders", "i" + each, 1));
        }
        RenderResult result = renderer(Map.of()).render(RegistrySnapshot.EMPTY.with("orders", orders));
        assertThat(result.files()
                        .get(0)
                        .text()
                        .lines()
                        .filter(line -> line.contains(" weight 16 ") && line.contains("layer7")))
                .hasSize(4000);
        assertThat(result.rejected().get("orders")).endsWith("a service is limited to 4000 instances");
    }

    private TemplateRenderer renderer(Map<String, String> more) {
        Map<String, String> options = new HashMap<>(more);
        options.putAll(Map.of("socket", "/s", "state", "/dev/null"));
        return new TemplateRenderer(
                List.of(new Template("pharos:haproxy.cfg", folder.resolve("haproxy.cfg"))),
                options,
                Map.of(),
                InputFilter.STRICT);
    }

    private RenderResult assertHarmless(String name, ServiceSnapshot service) throws Exception {
        return assertHarmless(name, renderer(Map.of()), name, service);
    }

    private RenderResult assertHarmless(String label, TemplateRenderer renderer, String name, ServiceSnapshot service)
            throws Exception {
        RenderResult before = renderer.render(OTHERS);
        RenderResult after = renderer.render(add(OTHERS, name, service));
        String text = after.files().get(0).text();
        String context = label + "\n" + text.substring(text.indexOf("frontend stats"));
        CommandResult check = after.validate(new ConfigValidator(RealHaproxy.program() + " -c -f {file}"));
        assertThat(check.isAccepted()).as("%s\n%s", check.output(), context).isTrue();

        Map<String, List<String>> sections = sections(after);
        assertThat(sections).as("%s", context).containsAllEntriesOf(sections(before));
        sections.keySet().removeAll(sections(before).keySet());
        assertThat(sections.keySet())
                .as("%s", context)
                .isSubsetOf(
                        "frontend " + SafeNames.of(name),
                        "backend " + SafeNames.of(name),
                        "backend __panic." + SafeNames.of(name));
        assertThat(sections.toString()).as("%s", context).doesNotContainPattern("[;#$\"'\\\\]");
        HaproxyConfig.of(text)
                .backends()
                .forEach(backend -> assertThat(backend.servers())
                        .extracting(ServerLine::name)
                        .doesNotHaveDuplicates());
        List<Bind> binds = HaproxyConfig.of(text).binds();
        assertThat(binds)
                .as("%s", context)
                .allMatch(bind -> binds.stream().filter(bind::overlaps).count() == 1);
        for (String request : REQUESTS) {
            assertThat(serviceOf(after, request)).as("%s: %s", label, request).isEqualTo(serviceOf(before, request));
        }
        assertThat(after.rejected()).doesNotContainKeys("shop", "payments", "db");
        return after;
    }

    private static Map<String, List<String>> sections(RenderResult result) {
        Map<String, List<String>> sections = new HashMap<>();
        for (ConfigSection section :
                HaproxyConfig.of(result.files().get(0).text()).sections()) {
            assertThat(sections.put(section.label(), section.lines()))
                    .as("a second %s", section)
                    .isNull();
        }
        return sections;
    }

    /** Finds the longest prefix, as {@code map_beg} does. */
    private static String serviceOf(RenderResult result, String request) {
        return result.files()
                .get(1)
                .text()
                .lines()
                .map(line -> line.split(" ", -1))
                .filter(route -> request.startsWith(route[0]))
                .max(Comparator.comparingInt(route -> route[0].length()))
                .orElseThrow()[1];
    }

    private ServiceSnapshot randomService(String name) {
        Map<String, String> values = new TreeMap<>();
        SETTINGS.forEach((setting, choices) -> values.put(setting, random.nextInt(4) == 0 ? "" : pick(choices)));
        values.values().removeIf(String::isEmpty);
        ServiceSnapshot service = members();
        for (int record = random.nextInt(8); record >= 0; record--) {
            try {
                service = record == 0
                        ? service.with(DiscoveryJsonCodec.decodeSettings(encode(values)))
                        : service.with(DiscoveryJsonCodec.decodeInstance(
                                name, pick(IDS).replace('/', '-'), randomInstance()));
            } catch (MalformedValueException malformed) {
                // A catalog skips such a record, too.
            }
        }
        return service;
    }

    private Bytes randomInstance() {
        return encode(Map.of(
                "host", pick(HOSTS),
                "ports", Map.of(pick("http|http|other"), pick("1|80|65535")),
                "weight", pick("0|1|100|257|1000000"),
                "status", pick("up|up|warming|draining|failing"),
                "zone", pick("a|b")));
    }

    /** Sometimes overwrites a byte of the JSON. */
    private Bytes encode(Map<String, ?> fields) {
        byte[] json = new Gson().toJson(new TreeMap<>(fields)).getBytes(UTF_8);
        if (random.nextInt(8) == 0) {
            json[random.nextInt(json.length)] = (byte) random.nextInt(256);
        }
        return Bytes.wrapUnsafe(json);
    }

    /** Returns one of the choices, sometimes with noise in it. */
    private String pick(String choices) {
        StringBuilder text = new StringBuilder(oneOf(choices));
        while (random.nextInt(6) == 0) {
            text.insert(random.nextBoolean() ? text.length() : random.nextInt(text.length()), oneOf(NOISE));
        }
        return text.toString();
    }

    private String oneOf(String choices) {
        String[] all = choices.split("\\|", -1);
        return all[random.nextInt(all.length)];
    }
}
