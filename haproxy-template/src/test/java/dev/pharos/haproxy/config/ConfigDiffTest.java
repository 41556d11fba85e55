package dev.pharos.haproxy.config;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

final class ConfigDiffTest {
    private static final String TEXT = """
            global
                maxconn 100
            frontend web
                use_backend %[req.hdr(host)]
            backend orders
                balance roundrobin
                server a 10.0.0.1:80 check
                server b 10.0.0.2:80 check
            backend users
                server c 10.0.0.3:80
            """;

    @Test
    void added_removed_and_changed_servers_are_reported_individually() {
        String now = TEXT.replace("server a 10.0.0.1:80 check", "server a 10.0.0.9:80 check\n server d 10.0.0.4:80")
                .replace("server c 10.0.0.3:80", "");

        ConfigDiff diff = ConfigDiff.between(TEXT, now);

        assertThat(diff.elsewhere()).isEmpty();
        assertThat(diff.servers())
                .extracting(ServerChange::toString)
                .containsExactly("change orders/a", "add orders/d at 10.0.0.4:80", "remove users/c");
    }

    @Test
    void comments_blanks_and_the_order_of_servers_are_no_difference() {
        String other = """
                # written at revision 7
                global
                  maxconn   100 # not many

                frontend web
                    use_backend "%[req.hdr(host)]"
                backend orders
                    balance roundrobin
                    server b 10.0.0.2:80 check
                    server a 10.0.0.1:80  check
                backend users
                    server c 10.0.0.3:80
                """;

        assertThat(ConfigDiff.between(TEXT, other).isNone()).isTrue();
    }

    @Test
    void other_changed_lines_are_reported() {
        assertThat(after("balance roundrobin", "balance leastconn").elsewhere())
                .containsExactly("backend orders: `balance leastconn` replaces `balance roundrobin`");
        assertThat(after("maxconn 100", "maxconn 100\n    nbthread 2").elsewhere())
                .containsExactly("global: `nbthread 2` is new");
        assertThat(after("balance roundrobin\n", "\n").elsewhere())
                .containsExactly("backend orders: `balance roundrobin` was removed");
    }

    @Test
    void added_and_removed_sections_are_reported() {
        assertThat(after("backend users", "backend people").elsewhere())
                .containsExactly("backend people is new", "backend users was removed");
        assertThat(after("backend users", "backend users from base").elsewhere())
                .containsExactly("the order of the sections changed, or a section refers to different defaults");
    }

    @Test
    void a_server_whose_defaults_depend_on_its_position_is_not_a_plain_server_change() {
        String before = "backend a\n server a 10.0.0.1:80\n default-server check\n server b 10.0.0.2:80\n";

        assertThat(ConfigDiff.between(before, before.replace("0.2", "0.3")).elsewhere())
                .singleElement()
                .asString()
                .startsWith("backend a: ");
    }

    private static ConfigDiff after(String old, String now) {
        return ConfigDiff.between(TEXT, TEXT.replace(old, now));
    }
}
