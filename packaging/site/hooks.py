"""Hooks for MkDocs. They generate the reference from the built product, and point links to source files at the repository."""

import contextlib
import json
import logging
import os
import random
import re
import shutil
import socket
import subprocess
import tempfile
import time
import urllib.request
from pathlib import Path

from mkdocs.structure.files import File

LOG = logging.getLogger("mkdocs.hooks")
ROOT = Path(__file__).resolve().parents[2]
PRODUCT = ROOT / "target/site-product"
REPOSITORY = re.search(r"<pharos.url>(.*)</pharos.url>", (ROOT / "pom.xml").read_text())[1]
TIMEOUT_SECONDS = 180

# Commands whose help lists subcommands that have their own help, and the others.
GROUPS = ["pharos apps", "pharos cluster", "pharos services", "pharos config", "pharos sites", "pharos quota",
          "pharos locks", "pharos queues", "haproxy-template"]
SINGLE = ["pharos doctor", "pharos top", "pharos backup", "pharos backup list", "pharos backup verify", "pharos restore",
          "pharos undo", "pharos agent", "pharos server", "etcdctl", "etcdutl"]

JAVADOC = """# Javadoc

The Javadoc describes every public class of the client, the recipes, the discovery client, the Spring Boot starter and the
test server. [The Java API](java-api.md) says where to begin and what is stable.

<a href="../../javadoc/index.html">Open the Javadoc</a>
"""


def on_files(files, config):
    install_product()
    pages = {"commands": commands(), "metrics": metrics(), "spring-properties": spring_properties(), "javadoc": JAVADOC}
    # The generated page replaces the page in the repository, which lacks the types of the properties.
    files.remove(files.get_file_from_path("reference/spring-properties.md"))
    for name, text in pages.items():
        files.append(File.generated(config, f"reference/{name}.md", content=text))
    return files


def on_page_markdown(markdown, page, **_):
    directory = (ROOT / "docs" / page.file.src_uri).parent

    def relink(link):
        path, anchor = link[1], link[2] or ""
        target = Path(os.path.normpath(directory / path))
        if target.is_relative_to(ROOT / "docs"):
            return link[0]
        if not target.exists():
            LOG.warning("%s links to %s, which does not exist", page.file.src_uri, path)
        return f"]({REPOSITORY}/blob/main/{target.relative_to(ROOT)}{anchor})"

    return re.sub(r"]\((\.\./[^)#\s]*)(#[^)\s]*)?\)", relink, markdown)


def install_product():
    """Arranges the built jars as in a distribution, whose launchers neither build nor train."""
    shutil.rmtree(PRODUCT, ignore_errors=True)
    shutil.copytree(ROOT / "bin", PRODUCT / "bin")
    (PRODUCT / "lib").mkdir()
    for module in ["server", "cli", "agent", "haproxy-template"]:
        for jar in (ROOT / module).glob(f"target/*/lib/pharos-{module}-*.jar"):
            (PRODUCT / "lib" / jar.name).symlink_to(jar)


def launcher(command):
    program, *arguments = command.split()
    return [PRODUCT / "bin" / program, *arguments]


def help_of(command):
    return subprocess.check_output(launcher(command), text=True, stderr=subprocess.STDOUT, timeout=TIMEOUT_SECONDS).strip()


def commands():
    page = ["# Commands", "This page is generated from the help of the commands.", f"```text\n{help_of('pharos help')}\n```"]
    for command in GROUPS + SINGLE:
        text = help_of(f"{command} --help")
        page += [f"## {command}", f"```text\n{text}\n```"]
        if command in GROUPS:
            for name in re.findall(r"^  ([a-z-]+) ", text.split("Commands:\n")[1].split("\n\n")[0], re.MULTILINE):
                page += [f"### {command} {name}", f"```text\n{help_of(f'{command} {name} --help')}\n```"]
    return "\n\n".join(page)


def free_addresses(count):
    """Chooses ports below the ephemeral range, so that no outgoing connection takes them before they are used."""
    addresses = []
    for port in random.sample(range(10000, 20000), 1000):
        with contextlib.suppress(OSError), socket.create_server(("127.0.0.1", port)):
            addresses.append(f"127.0.0.1:{port}")
        if len(addresses) == count:
            break
    return addresses


@contextlib.contextmanager
def running(command, directory):
    with open(Path(directory, "log"), "a") as log:
        process = subprocess.Popen(launcher(command), cwd=directory, stdout=log, stderr=log)
    try:
        yield
    except OSError:
        LOG.error("%s did not serve its metrics:\n%s", command, Path(directory, "log").read_text())
        raise
    finally:
        process.kill()
        process.wait()


def scrape(address):
    """Returns a table of the metrics of a process, as soon as the process serves them."""
    deadline = time.monotonic() + TIMEOUT_SECONDS
    opener = urllib.request.build_opener(urllib.request.ProxyHandler({}))
    while True:
        try:
            text = opener.open(f"http://{address}/metrics", timeout=TIMEOUT_SECONDS).read().decode()
            break
        except OSError:
            if time.monotonic() > deadline:
                raise
            time.sleep(0.2)
    types = dict(re.findall(r"^# TYPE (\S+) (\S+)$", text, re.MULTILINE))
    rows = [(f"`{name}`", types[name], meaning) for name, meaning in re.findall(r"^# HELP (\S+) (.*)$", text, re.MULTILINE)]
    return table(("Metric", "Type", "Description"), rows)


def metrics():
    client, peer, agent, dns, endpoint, template = free_addresses(6)
    member = f"pharos --listen-client-urls http://{client} --advertise-client-urls http://{client} --listen-peer-urls http://{peer}"
    page = ["# Metrics",
            "This page is generated from the `/metrics` endpoints of processes that have just started. Some further metrics "
            "appear when their feature is first used. [Monitoring](../operate/monitoring.md) explains which ones to watch."]
    with tempfile.TemporaryDirectory() as directory, running(member, directory):
        page += ["## Member", scrape(client)]
        with running(f"pharos agent --endpoints {client} --http-addr {agent} --dns-addr {dns} --listen-addr {endpoint}", directory):
            page += ["## Agent", scrape(agent)]
        Path(directory, "template").write_text("")
        with running(f"haproxy-template run --endpoints {client} --status {template} --state state --template template:out "
                     "--check true --reload true", directory):
            page += ["## haproxy-template", scrape(template)]
    return "\n\n".join(page)


def spring_properties():
    metadata = json.loads((ROOT / "integrations/spring/target/classes/META-INF/spring-configuration-metadata.json").read_text())
    rows = [(f"`{entry['name']}`",
             "`" + re.sub(r"(\w+[.$])+", "", entry["type"]) + "`",
             "`" + json.dumps(entry["defaultValue"]).strip('"') + "`" if "defaultValue" in entry else "",
             re.sub(r"\{@\w+ ([^}]*)}", r"`\1`", entry["description"]))
            for entry in metadata["properties"]]
    return "\n\n".join([
        "# Spring properties",
        "This page is generated from the starter's configuration metadata. [Spring Boot](../use/spring.md) explains how to use them.",
        table(("Property", "Type", "Default", "Description"), rows)])


def table(head, rows):
    if not rows:
        LOG.warning("the generated table with the columns %s is empty", head)
    lines = [head, ["---"] * len(head), *sorted(rows)]
    return "\n".join("| " + " | ".join(cell.replace("|", "\\|") for cell in line) + " |" for line in lines)


def on_page_content(html, **_):
    """Keeps the source of the diagrams out of the search results."""
    return html.replace('<pre class="mermaid">', '<pre class="mermaid" data-search-exclude>')
