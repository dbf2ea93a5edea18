"""Follows docs/develop/testing.md in a clone of the repository in the directory argv[1], and in a project outside of it.

The commands and the code are taken from the page. Like a reader, this installs into the local Maven repository.
"""
import os
import re
import shutil
import subprocess
import sys
import tempfile
from pathlib import Path

IMPORTS = """import io.millrace.test.*;
import java.util.*;
import java.util.function.*;
import org.junit.jupiter.api.*;
"""

# The application that the page tests.
BILLING = """record Billing(Map<String, Object> properties, String registry) {
    Billing {
        try (var admin = org.apache.kafka.clients.admin.Admin.create(properties)) {
            Assertions.assertTrue(admin.listTopics().names().toCompletionStage().toCompletableFuture().join().contains("orders"));
        }
    }
}
"""

# Takes the place of Spring's test context.
BUILDER_TEST = """class BuilderTest {
    @interface DynamicPropertySource {}
    interface DynamicPropertyRegistry { void add(String name, Supplier<Object> value); }
    %s
    @Test
    void theAddressIsThatOfTheCluster() {
        kafka((name, value) -> new Billing(Map.of("bootstrap.servers", value.get()), ""));
    }
}
"""

CONNECT = """
host, port = bootstrap.split(":")
socket.create_connection((host, int(port))).close()
broker.terminate()
broker.wait()
"""


def blocks(page, language):
    return re.findall(f"```{language}\n(.*?)```", page, re.DOTALL)


def create_project(clone, page, project):
    shutil.copytree(clone / "testkit/example", project)
    (dependency,) = blocks(page, "xml")
    assert re.sub(r"\s", "", dependency) in (project / "pom.xml").read_text(), "the example has another dependency"
    version = re.search("<version>(.*)</version>", dependency)[1]
    assert (clone / f"testkit/target/millrace-test-{version}.jar").exists(), f"the build is not of version {version}"
    annotated, builder = blocks(page, "java")
    (project / "test/BillingTest.java").write_text(IMPORTS + annotated)
    (project / "test/Billing.java").write_text(IMPORTS + BILLING)
    (project / "test/BuilderTest.java").write_text(IMPORTS + BUILDER_TEST % builder)
    shutil.copy(clone / "testkit/src/test/resources/order.avsc", project / "test")


def follow(repository, work):
    clone, project = work / "millrace", work / "orders"
    subprocess.run(["git", "clone", "--quiet", "--depth", "1", repository.as_uri(), clone], check=True)
    page = (clone / "docs/develop/testing.md").read_text()
    subprocess.run(re.search("`(mvn [^`]*)`", page)[1].split(), cwd=clone, check=True)

    create_project(clone, page, project)
    subprocess.run(["mvn", "test", f"-Dmillrace.test.cache={work}/cache"], cwd=project, check=True)
    reports = list(project.glob("target/surefire-reports/TEST-*.xml"))
    assert len(reports) == 3, f"not all tests have run: {reports}"

    os.environ["PATH"] = f"{clone}/dist/target/millrace/bin:{os.environ['PATH']}"
    os.environ["MILLRACE_AOT"] = "off"  # or a start-up cache is written in the background, while the clone is being deleted
    (script,) = blocks(page, "python")
    subprocess.run([sys.executable, "-c", "import json, socket, subprocess\n" + script + CONNECT], check=True)


with tempfile.TemporaryDirectory() as directory:
    follow(Path(sys.argv[1]).resolve(), Path(directory))
print("passed")
