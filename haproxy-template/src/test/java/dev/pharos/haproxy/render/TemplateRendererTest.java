package dev.pharos.haproxy.render;

import static dev.pharos.haproxy.TestSnapshots.instance;
import static dev.pharos.haproxy.TestSnapshots.members;
import static dev.pharos.haproxy.TestSnapshots.settings;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.pharos.discovery.model.ServiceSnapshot;
import dev.pharos.formats.registry.InstanceAttributes;
import dev.pharos.formats.registry.InstanceStatus;
import dev.pharos.formats.registry.ServiceInstance;
import dev.pharos.haproxy.TestSnapshots;
import dev.pharos.haproxy.registry.RegistrySnapshot;
import dev.pharos.haproxy.registry.RegistrySnapshot.PlainKey;
import dev.pharos.haproxy.render.TemplateRenderer.TemplateException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class TemplateRendererTest {
    private static final RegistrySnapshot WORLD = RegistrySnapshot.EMPTY
            .with("orders", members(instance("orders", "b", 2), instance("orders", "a", 1)))
            .with("users", members(instance("users", "c", 3)).with(TestSnapshots.settings("mode", "tcp")))
            .with("config/", List.of(new PlainKey("config/a", "1", 7), new PlainKey("config/b", "{\"x\":[1,2.5]}", 8)));

    @TempDir
    private Path folder;

    private RenderResult render(String template) throws IOException {
        return renderer(template).render(WORLD);
    }

    private TemplateRenderer renderer(String template) throws IOException {
        Path file = Files.writeString(folder.resolve("list.txt"), template);
        return new TemplateRenderer(
                List.of(new Template(file.toString(), folder.resolve("target"))),
                Map.of("o", "5"),
                Map.of("HOME", "/"),
                InputFilter.STRICT);
    }

    private String text(String template) throws IOException {
        return render(template).files().get(0).text();
    }

    @Test
    void services_and_instances_are_lists_in_the_order_of_their_names() throws IOException {
        String template = """
                {% for service in services() %}
                {{ service.name }}:{% for one in service.instances %} {{ one.id }}={{ one.address }}{% endfor %}
                {% endfor %}
                """;
        assertThat(text(template)).isEqualTo("orders: a=127.0.0.1:1 b=127.0.0.1:2\nusers: c=127.0.0.1:3\n");
    }

    @Test
    void a_tag_alone_in_its_line_leaves_nothing_and_every_other_line_break_stays() throws IOException {
        String template = """
                a
                    {% if true %}
                  b {{ options.o }}
                    {% endif %}
                {# a word about it #}
                c{% if false %} no{% endif %}
                d {{- " e" }}
                """;
        assertThat(text(template)).isEqualTo("a\n  b 5\nc\nd e\n");
    }

    @Test
    void conditions_choose_services_by_settings_and_instances_by_traits() throws IOException {
        assertThat(text("{{ services(mode='tcp') | length }} {{ instances('orders', port='http') | length }}"))
                .isEqualTo("1 2");
        assertThat(text("{{ instances('orders', zone='north') | length }} {{ instances('nobody') | length }}"))
                .isEqualTo("0 0");
    }

    @Test
    void keys_trees_environment_and_files_can_be_read() throws IOException {
        Files.writeString(folder.resolve("part"), "of it");
        assertThat(text("{{ key('config/a') }} {{ keyOr('config/z', 'none') }} {{ json(key('config/b')).x[1] }}"))
                .isEqualTo("1 none 2.5");
        assertThat(text("{% for k in tree('config/') %}{{ k.name }}@{{ k.revision }} {% endfor %}"))
                .isEqualTo("a@7 b@8 ");
        assertThat(text("{{ env('HOME') }} {{ env('ELSE', 'x') }} {{ file('" + folder.resolve("part") + "') }}"))
                .isEqualTo("/ x of it");
    }

    @Test
    void lists_can_be_sorted_grouped_and_filtered() throws IOException {
        String sorted = "{% for i in instances('orders') | sort('port') | reverse %}{{ i.id }}{% endfor %}";
        String grouped =
                "{% for g in instances('orders') | group('host') %}{{ g.key }} {{ g.items | length }}{% endfor %}";
        assertThat(text(sorted)).isEqualTo("ba");
        assertThat(text(grouped)).isEqualTo("127.0.0.1 2");
        assertThat(text("{{ instances('orders') | where('id', 'a') | json }}")).contains("\"port\":1");
        assertThat(text("{{ \"x\ny\" | indent(2) }} {{ 'a b' | word }} {{ 'a.b' | word }}"))
                .isEqualTo("  x\n  y _a_20b a.b");
    }

    @Test
    void own_templates_only_get_words_from_a_service() throws IOException {
        ServiceInstance odd = instance("s", "a\nb", 1)
                .withAttributes(
                        new InstanceAttributes("a b", "1;2", Set.of("ok", "$HOME"), Map.of("a", "b", "c", "#")));
        RegistrySnapshot snapshot = RegistrySnapshot.EMPTY
                .with("s", members(odd).with(settings("team", "blue", "note", "x\ny")))
                .with("s\nt", members(instance("s\nt", "a", 1)));
        String template = "{% for s in services() %}{{ s.settings }}{% for i in s.instances %}"
                + " {{ i.id }} <{{ i.zone }}{{ i.version }}> {{ i.tags }} {{ i.meta }}{% endfor %}{% endfor %}";
        RenderResult result = renderer(template).render(snapshot);
        assertThat(result.files().get(0).text()).isEqualTo("{team=blue} _a_0ab <> [ok] {a=b}");
        assertThat(result.rejected()).containsOnlyKeys("s", "_s_0at");
    }

    @Test
    void a_key_is_one_line_unless_the_operator_allows_more() throws IOException {
        RegistrySnapshot snapshot = RegistrySnapshot.EMPTY.with(
                "k/",
                List.of(
                        new PlainKey("k/a", "1\n2\n", 1),
                        new PlainKey("k/b", "\"3\\n4\"", 1),
                        new PlainKey("k/c\nd", "5", 1)));
        String template = "{{ key('k/a') }}|{{ json(key('k/b')) }}|{{ tree('k/') | length }}";
        assertThat(renderer(template).render(snapshot).files().get(0).text()).isEqualTo("1 2|3 n4|2");
        TemplateRenderer trusting = new TemplateRenderer(
                List.of(new Template(folder.resolve("list.txt").toString(), folder.resolve("target"))),
                Map.of(),
                Map.of(),
                new InputFilter(Set.of(), List.of("k/")));
        assertThat(trusting.render(snapshot).files().get(0).text()).isEqualTo("1\n2\n|3\n4|3");
    }

    @Test
    void unwatched_keys_are_requested_together() throws IOException {
        RenderResult renderResult =
                render("{{ key('x/y/z') }} {{ json(key('other/k')).broken }} {{ tree('t/') | length }}");
        assertThat(renderResult.isComplete()).isFalse();
        assertThat(renderResult.wanted()).contains("x/y/", "other/");
    }

    @Test
    void an_unknown_name_is_reported_with_its_location() {
        assertThatThrownBy(() -> text("first\n  {{ instances('orders')[0].zon }}\n"))
                .isInstanceOfSatisfying(TemplateException.class, error -> {
                    assertThat(error.getMessage()).contains(":2:29: ");
                })
                .hasMessageContaining("unknown attribute \"zon\"")
                .hasMessageContaining("\n  {{ instances('orders')[0].zon }}\n                            ^");
        assertThatThrownBy(() -> text("{{ servces }}"))
                .hasMessageContaining("list.txt:1:4: unknown variable \"servces\"");
    }

    @Test
    void an_error_in_a_function_is_reported_with_its_location() {
        assertThatThrownBy(() -> text("\n{{ key('config/zz') }}"))
                .hasMessageContaining("list.txt:2:9: there is no key");
        assertThatThrownBy(() -> text("{% for a in %}")).hasMessageContaining("list.txt:1:");
        assertThatThrownBy(() -> text("{{ 1 | nosuch }}")).hasMessageContaining("list.txt:1:8: Filter [nosuch]");
    }

    @Test
    void an_error_in_a_block_is_reported_with_the_file_of_the_block() throws IOException {
        Files.writeString(folder.resolve("parent"), "one\ntwo\nthree {% block b %}{% endblock %}");
        assertThatThrownBy(() -> text("{% extends 'parent' %}\n{% block b %}{{ nosuch() }}{% endblock %}"))
                .hasMessageContaining("list.txt:2:17: Function or Macro [nosuch]");
    }

    @Test
    void a_changed_template_is_read_again_and_so_is_one_that_it_includes() throws IOException {
        Files.writeString(folder.resolve("part"), "one");
        TemplateRenderer renderer = renderer("{% include 'part' %}");
        assertThat(renderer.render(WORLD).files().get(0).text()).isEqualTo("one");
        assertThat(renderer.isOutdated()).isFalse();
        Files.writeString(folder.resolve("part"), "three");
        assertThat(renderer.isOutdated()).isTrue();
        assertThat(renderer.render(WORLD).files().get(0).text()).isEqualTo("three");
    }

    @Test
    void slots_outnumber_instances_and_keep_their_positions() throws IOException {
        String template = "{% for s in slots('orders', 4) %}{{ s.free ? '-' : s.id }}{% endfor %}";
        assertThat(text(template)).hasSize(4).contains("a", "b", "-");
    }

    @Test
    void weights_are_scaled_and_follow_the_status() {
        ServiceSnapshot snapshot = members(
                instance("s", "heavy", 1).withWeight(1024),
                instance("s", "light", 1).withWeight(512).withStatus(InstanceStatus.DEGRADED),
                instance("s", "leaving", 1).withStatus(InstanceStatus.DRAINING));
        assertThat(TemplateModel.ofInstances("s", snapshot, any -> true))
                .extracting(one -> one.get("weight"))
                .containsExactly(256, 0, 64);
    }
}
