#!/usr/bin/env python3
"""Renders the chart with the real helm, without a cluster."""

import json
import re
import unittest

import yaml

from control_plane import CHART, CHECKOUT, run


def render(values):
    """The objects by kind and name."""
    text = run("helm", "template", "events", CHART, "--namespace=shop", "--values=-", text=json.dumps(values))
    return {(item["kind"], item["metadata"]["name"]): item for item in yaml.safe_load_all(text) if item}


class ChartTest(unittest.TestCase):

    def test_the_manifest_is_generated_from_the_chart(self):
        folder = CHECKOUT / "deploy/kubernetes"
        self.assertEqual(run("sh", folder / "generate.sh"), (folder / "millrace.yaml").read_text(), "run generate.sh")

    def test_the_chart_has_the_version_of_the_product(self):
        version = re.search("<version>(.*?)</version>", (CHECKOUT / "pom.xml").read_text())[1]
        chart = yaml.safe_load((CHART / "Chart.yaml").read_text())
        self.assertEqual([version, version], [chart["version"], chart["appVersion"]])

    def test_the_examples_of_the_manual_pass_the_linter(self):
        examples = re.findall("```yaml\n(.*?)```", (CHECKOUT / "docs/kubernetes.md").read_text(), re.DOTALL)
        run("helm", "lint", "--strict", CHART, "--values=-", text="".join(examples))
        self.assertIn(("Job", "events-apply"), render(yaml.safe_load("".join(examples))))

    def test_monitoring_has_the_alerts_and_the_dashboard_of_the_manual_and_scrapes_every_node_once(self):
        enabled = {name: {"enabled": True} for name in ("serviceMonitor", "alerts", "dashboard")}
        objects = render({"monitoring": enabled, "controllers": {"replicas": 3}})
        self.assertEqual(yaml.safe_load((CHECKOUT / "docs/alerts.yml").read_text()),
                         objects["PrometheusRule", "events"]["spec"])
        self.assertEqual((CHECKOUT / "docs/dashboard.json").read_text(),
                         objects["ConfigMap", "events-dashboard"]["data"]["millrace.json"])
        monitor = objects["ServiceMonitor", "events"]["spec"]
        scraped = [name for (kind, name), item in objects.items() if kind == "Service"
                   and monitor["selector"]["matchLabels"].items() <= item["metadata"]["labels"].items()
                   and monitor["endpoints"][0]["port"] in [port["name"] for port in item["spec"]["ports"]]]
        self.assertCountEqual(["events-nodes", "events-controller-nodes"], scraped)

    def test_a_public_ca_gets_no_internal_names(self):
        objects = render({"tls": {"issuerRef": {"name": "acme"}, "externalOnly": True},
                          "external": {"type": "LoadBalancer", "domain": "example.org"}})
        self.assertEqual(["*.example.org"], objects["Certificate", "events"]["spec"]["dnsNames"])

    def test_settings_keep_their_values(self):
        objects = render({"settings": {"a": 604800000, "b": False, "c": "x\\y\nz"}})
        lines = objects["ConfigMap", "events-settings"]["data"]["millrace.properties"].splitlines()
        self.assertEqual(["a=604800000", "b=false", r"c=x\\y\nz"], lines[1:])

    def test_a_single_node_waits_for_no_second_node(self):
        files = render({"brokers": {"replicas": 1}})["ConfigMap", "events-settings"]["data"]
        self.assertIn("cluster.await.second.node=true", files["defaults.properties"])
        self.assertIn("cluster.await.second.node=false", files["millrace.properties"])

    def test_scaling_restarts_no_pod(self):
        one, three = (render({"brokers": {"replicas": count}})["StatefulSet", "events"] for count in (1, 3))
        self.assertEqual(one["spec"]["template"], three["spec"]["template"])

    def test_the_operator_is_added_to_the_users_in_the_settings(self):
        def login_module(settings):
            script = 'MILLRACE_TOKEN=1; . "$0"; add_operator /missing /dev/stdin'
            return run("busybox", "sh", "-euc", script, CHART / "files/login.sh", text=settings)

        name = "listener.name.sasl_ssl.plain.sasl.jaas.config"
        operator = ' user_millrace-operator="[0-9a-f]{64}";$'
        self.assertRegex(login_module("# %s=M;" % name), "PlainLoginModule required" + operator)
        self.assertRegex(login_module(name + ' = M required \\\n  user_ada="a;b";'),
                         '^M required user_ada="a;b"' + operator)
        with self.assertRaisesRegex(AssertionError, "must end with"):
            login_module(name + "=${env:USERS}")

    def test_wrong_values_are_refused(self):
        for values, message in [
                ({"brokers": {"replicsa": 3}}, "replicsa"),
                ({"controllers": {"replicas": 2}}, "/controllers/replicas"),
                ({"security": {"acls": False}}, "enforced"),
                ({"settings": {"super.users": "User:ann"}}, "security.superUsers"),
                ({"settings": {"sasl.enabled.mechanisms": "OAUTHBEARER"}}, "add PLAIN"),
                ({"tls": {"secret": "a", "issuerRef": {"name": "b"}}}, "either"),
                ({"tls": {"issuerRef": {"name": "b"}}, "external": {"type": "NodePort"}}, "external.domain")]:
            with self.subTest(values), self.assertRaisesRegex(AssertionError, message):
                render(values)


if __name__ == "__main__":
    unittest.main()
