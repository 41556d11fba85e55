package dev.pharos.haproxy.config;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;

final class BindTest {
    private static List<Bind> binds(String text) {
        return HaproxyConfig.of(text).binds();
    }

    private static Bind bind(String address) {
        return binds("frontend f\n  bind " + address + "\n").get(0);
    }

    private static void assertOverlap(String one, String other) {
        assertThat(bind(one).overlaps(bind(other))).as(one + " and " + other).isTrue();
        assertThat(bind(other).overlaps(bind(one))).as(other + " and " + one).isTrue();
    }

    private static void assertApart(String one, String other) {
        assertThat(bind(one).overlaps(bind(other))).as(one + " and " + other).isFalse();
        assertThat(bind(other).overlaps(bind(one))).as(other + " and " + one).isFalse();
    }

    @Test
    void a_wildcard_address_overlaps_every_address_of_its_family() {
        assertOverlap(":80", "*:80");
        assertOverlap(":80", "10.0.0.1:80");
        assertOverlap(":::80", "10.0.0.1:80");
        assertOverlap("[::]:80", "[2001:db8::1]:80");
        assertApart(":80", "[2001:db8::1]:80");
        assertApart("[::]:80 v6only", ":80");
    }

    @Test
    void different_ports_addresses_and_interfaces_do_not_overlap() {
        assertApart("10.0.0.1:80", "10.0.0.2:80");
        assertApart(":80", ":81");
        assertOverlap(":8000-8010", "ipv4@127.0.0.1:8010");
        assertApart(":8000-8010", ":8011");
        assertApart(":80 interface eth0", ":80 interface eth1");
        assertOverlap(":80 interface eth0", ":80");
    }

    @Test
    void only_equal_addresses_are_ambiguous() {
        assertThat(bind(":80").isSameAs(bind("0.0.0.0:80"))).isTrue();
        assertThat(bind(":80").isSameAs(bind("10.0.0.1:80"))).isFalse();
    }

    @Test
    void all_tcp_listeners_are_found() {
        assertThat(binds("""
                        global
                            stats socket /run/haproxy.sock level admin
                            stats socket ipv4@127.0.0.1:9999 level admin
                        frontend a
                            bind :80,10.0.0.1:81 ssl crt x
                            bind quic4@:443
                        backend b
                            server c 10.0.0.1:80
                        listen d
                            bind "$ADDRESS:80"
                            bind *:82 # a comment
                        """))
                .extracting(bind -> bind.section().label() + " " + bind.address())
                .containsExactly(
                        "global ipv4@127.0.0.1:9999", "frontend a :80", "frontend a 10.0.0.1:81", "listen d *:82");
    }
}
