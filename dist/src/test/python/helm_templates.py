#!/usr/bin/env python3
"""Renders the chart with the real helm, without a cluster."""

import base64
import hashlib
import json
import re
import shutil
import tempfile
import unittest
import zlib
from pathlib import Path

import yaml

from control_plane import CHART, CHECKOUT, run

ALL_OBJECTS = {
    "controllers": {"replicas": 1}, "zones": {"enabled": True}, "apply": {"objects": {"topics": [{"name": "a"}]}},
    "tls": {"issuerRef": {"name": "ca"}}, "external": {"type": "NodePort", "domain": "example.org"},
    "monitoring": {name: {"enabled": True} for name in ("serviceMonitor", "alerts", "dashboard")}}
NO_USER = {"podSecurityContext": dict.fromkeys(["runAsUser", "runAsGroup", "fsGroup"])}


def render(values, chart=CHART):
    """The objects by kind and name."""
    text = run("helm", "template", "events", chart, "--namespace=shop", "--values=-", text=json.dumps(values))
    return {(item["kind"], item["metadata"]["name"]): item for item in yaml.safe_load_all(text) if item}


def pod_templates(objects):
    return [item["spec"]["template"] for (kind, _), item in objects.items() if kind in ("StatefulSet", "Job")]


def start(values, *files):
    """Runs start.sh with these empty files. Returns the arguments and the settings that the node gets."""
    objects = render(values)
    container, = objects["StatefulSet", "events"]["spec"]["template"]["spec"]["containers"]
    variables = ["%s=%s" % (item["name"], item.get("value", "shop")) for item in container["env"]]
    texts = {"etc/millrace/" + name: text for name, text in objects["ConfigMap", "events-settings"]["data"].items()}
    with tempfile.TemporaryDirectory() as root:
        for name, text in (texts | dict.fromkeys(["tmp/pod.properties", *files], "")).items():
            Path(root, name).parent.mkdir(parents=True, exist_ok=True)
            Path(root, name).write_text(re.sub("/(etc|tmp)/", r"./\1/", text).replace("exec millrace", "echo"))
        arguments = run("env", "-C", root, *variables, "MILLRACE_COMMAND_CONFIG=operator",
                        "busybox", "sh", "-eu", "etc/millrace/start.sh")
        return arguments + Path(root, "tmp/pod.properties").read_text()


class ChartTest(unittest.TestCase):

    def test_the_manifest_is_generated_from_the_chart(self):
        folder = CHECKOUT / "deploy/kubernetes"
        self.assertEqual(run("sh", folder / "generate.sh"), (folder / "millrace.yaml").read_text(), "run generate.sh")

    def test_the_chart_has_the_version_of_the_product(self):
        version = re.search("<version>(.*?)</version>", (CHECKOUT / "pom.xml").read_text())[1]
        chart = yaml.safe_load((CHART / "Chart.yaml").read_text())
        self.assertEqual([version, version], [chart["version"], chart["appVersion"]])

    def test_the_examples_of_the_manual_pass_the_linter(self):
        examples = re.findall("```yaml\n(.*?)```", (CHECKOUT / "docs/operate/kubernetes.md").read_text(), re.DOTALL)
        run("helm", "lint", "--strict", CHART, "--values=-", text="".join(examples))
        self.assertIn(("Job", "events-apply"), render(yaml.safe_load("".join(examples))))

    def test_the_hook_applies_the_objects_of_the_page_on_tools(self):
        example = re.search("```yaml\n(apply:.*?)```", (CHECKOUT / "docs/operate/tools.md").read_text(), re.DOTALL)
        values = yaml.safe_load(example[1])
        objects = render(values)
        self.assertEqual("post-install,post-upgrade",
                         objects["Job", "events-apply"]["metadata"]["annotations"]["helm.sh/hook"])
        self.assertEqual(values["apply"]["objects"],
                         yaml.safe_load(objects["ConfigMap", "events-apply"]["data"]["cluster.yaml"]))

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

    def test_the_metrics_need_the_token_that_prometheus_gets(self):
        for secret, own in (("events-metrics", {}), ("mine", {"tokenSecret": "mine"})):
            objects = render({"monitoring": {"serviceMonitor": {"enabled": True}, **own}})
            endpoint, = objects["ServiceMonitor", "events"]["spec"]["endpoints"]
            self.assertEqual({"name": secret, "key": "token"}, endpoint["authorization"]["credentials"])
            self.assertEqual(not own, ("Secret", secret) in objects)
            container, = objects["StatefulSet", "events"]["spec"]["template"]["spec"]["containers"]
            reference = {"secretKeyRef": {"name": secret, "key": "token", "optional": False}}
            self.assertIn({"name": "METRICS_TOKEN", "valueFrom": reference}, container["env"])
        self.assertIn("\nmonitoring.token=shop\n", start({}))
        self.assertRegex(start({"env": [{"name": "METRICS_TOKEN", "value": ""}]}), "\nmonitoring.token=[0-9a-f]{64}\n")

    def test_a_public_ca_gets_no_internal_names(self):
        objects = render({"tls": {"issuerRef": {"name": "acme"}, "externalOnly": True},
                          "external": {"type": "LoadBalancer", "domain": "example.org"}})
        self.assertEqual(["*.example.org"], objects["Certificate", "events"]["spec"]["dnsNames"])

    def test_every_certificate_has_a_subject(self):
        def request(is_external, domain):
            return render({"tls": {"issuerRef": {"name": "ca"}, "externalOnly": is_external},
                           "external": {"type": "NodePort", "domain": domain}})["Certificate", "events"]["spec"]

        for spec in (request(False, "example.org"), request(True, "example.org")):
            self.assertIn(spec["commonName"], spec["dnsNames"])
        self.assertIn("subject", request(True, "a" * 60 + ".org"))

    def test_the_values_of_a_platform_reach_all_pods(self):
        volume, mount = {"name": "ca", "secret": {"secretName": "ca"}}, {"name": "ca", "mountPath": "/etc/company"}
        objects = render(ALL_OBJECTS | NO_USER | {
            "commonLabels": {"team": "1"}, "podLabels": {"tier": "2"}, "priorityClassName": "high",
            "securityContext": {"runAsUser": 1000810000}, "extraVolumes": [volume], "extraVolumeMounts": [mount],
            "serviceAccount": {"create": False, "name": "ours"}})
        self.assertEqual({"1"}, {item["metadata"]["labels"]["team"] for item in objects.values()})
        for pod in pod_templates(objects):
            self.assertLessEqual({("team", "1"), ("tier", "2")}, pod["metadata"]["labels"].items())
            self.assertEqual("high", pod["spec"]["priorityClassName"])
            self.assertCountEqual(["runAsNonRoot", "fsGroupChangePolicy", "seccompProfile"], pod["spec"]["securityContext"])
            self.assertEqual(1000810000, pod["spec"]["containers"][0]["securityContext"]["runAsUser"])
        node = objects["StatefulSet", "events"]["spec"]["template"]["spec"]
        self.assertIn(volume, node["volumes"])
        self.assertIn(mount, node["containers"][0]["volumeMounts"])
        self.assertEqual(["ours"] * 2, [node["serviceAccountName"], objects["RoleBinding", "events"]["subjects"][0]["name"]])
        self.assertNotIn("ServiceAccount", [kind for kind, _ in objects])

    def test_a_subchart_can_leave_the_name_of_the_release_to_its_parent(self):
        with tempfile.TemporaryDirectory() as parent:
            shutil.copytree(CHART, Path(parent, "charts/millrace"))
            Path(parent, "Chart.yaml").write_text(json.dumps({
                "apiVersion": "v2", "name": "shop", "version": "1.0.0",
                "dependencies": [{"name": "millrace", "version": "*", "condition": "millrace.enabled"}]}))
            self.assertIn(("StatefulSet", "events"), render({}, parent))
            self.assertIn(("StatefulSet", "events-queue"), render({"millrace": {"nameOverride": "queue"}}, parent))
            self.assertEqual({}, render({"millrace": {"enabled": False}}, parent))
            values = ALL_OBJECTS | {"enabled": True, "openShift": True, "fullnameOverride": "queue"}
            Path(parent, "values.yaml").write_text(json.dumps({"millrace": values}))
            objects = render({}, parent)
        self.assertNotRegex(str(objects).replace("instance': 'events", ""), r"\bevents\b|runAsUser")

    def test_reused_values_keep_the_security_contexts(self):
        new = ["valuesVersion", "podSecurityContext", "securityContext", "nameOverride", "fullnameOverride", "podLabels",
               "commonLabels", "extraVolumes", "extraVolumeMounts", "priorityClassName", "serviceAccount", "enabled"]
        values = ALL_OBJECTS | {"security": {"tokenSecret": "token"},
                                "monitoring": ALL_OBJECTS["monitoring"] | {"tokenSecret": "metrics"}}
        self.assertEqual(render(values), render(values | dict.fromkeys(new)))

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

    def test_both_forms_of_a_token_give_the_password_that_nodes_derive(self):
        digits = "fb" * 32
        secret = bytes.fromhex(digits)
        token = "millrace-" + base64.urlsafe_b64encode(secret + zlib.crc32(secret).to_bytes(4)).decode()
        expected = hashlib.sha256(b"millrace-operator:" + digits.encode()).hexdigest()
        for text in (digits, digits.upper(), token):
            script = '. "$0"; password_of "$1"'
            self.assertEqual(expected, run("busybox", "sh", "-euc", script, CHART / "files/login.sh", text).strip())

    def test_only_the_old_config_map_lowers_security(self):
        old = "etc/millrace-legacy/millrace.properties"
        for setting in ("allow.everyone.if.no.acl.found=false", "listener.name.http.ssl"):
            self.assertIn(setting, start({}, "data/meta.properties"))
            self.assertNotIn(setting, start({}, "data/meta.properties", old))

    def test_the_node_gets_its_peers_and_the_backup(self):
        given = start({"objectStore": {"url": "s3://b/it's $x"}, "restore": {"enabled": True, "at": "-2h"}})
        self.assertIn("--restore-from s3://b/it's $x --at -2h", given)
        self.assertIn("servers=events-0.events-nodes.shop.svc:9093,events-1.", given)

    def test_all_nodes_get_the_azure_identity_also_for_a_restore(self):
        store = {"url": "azure://account/records", "azureWorkloadIdentity": {"clientId": "c", "tenantId": "t"}}
        values = {"objectStore": store, "restore": {"enabled": True}, "serviceAccountAnnotations": {"a": "b"}}
        objects = render(ALL_OBJECTS | values)
        self.assertEqual({"a": "b", "azure.workload.identity/client-id": "c", "azure.workload.identity/tenant-id": "t"},
                         objects["ServiceAccount", "events"]["metadata"]["annotations"])
        labels = [pod["metadata"]["labels"].get("azure.workload.identity/use") for pod in pod_templates(objects)]
        self.assertCountEqual(["true", "true", None], labels)  # the job needs no store
        self.assertIn("\nobject.store.azure.workload.identity=true",
                      objects["ConfigMap", "events-settings"]["data"]["millrace.properties"])
        self.assertIn("--restore-from azure://account/records", start(values))

    def test_an_azure_secret_is_instead_of_an_identity(self):
        store = {"url": "azure://account/records", "credentialsSecret": "keys"}
        objects = render({"objectStore": store})
        pod, = pod_templates(objects)
        self.assertEqual([{"secretRef": {"name": "keys"}}], pod["spec"]["containers"][0]["envFrom"])
        self.assertNotIn("workload.identity", str(objects))
        with self.assertRaisesRegex(AssertionError, "set only one of"):
            render({"objectStore": store | {"azureWorkloadIdentity": {"clientId": "c"}}})

    def test_controllers_are_no_majority_of_the_peers(self):
        self.assertIn("servers=events-controller-0.events-controller-nodes.shop.svc:9093,events-0.",
                      start({"controllers": {"replicas": 3}, "brokers": {"replicas": 1}}))

    def test_brokers_give_up_their_votes_only_on_request(self):
        self.assertIn("process.roles.change=false", start({"controllers": {"replicas": 3}}))
        self.assertIn("process.roles.change=true", start({"controllers": {"replicas": 3, "exclusive": True}}))
        before, after = (render({"controllers": {"replicas": 3, "exclusive": value}}) for value in (False, True))
        self.assertEqual(before["StatefulSet", "events-controller"], after["StatefulSet", "events-controller"])

    def test_wrong_values_are_refused(self):
        for values, message in [
                ({"brokers": {"replicsa": 3}}, "replicsa"),
                ({"controllers": {"replicas": 2}}, "/controllers/replicas"),
                ({"restore": {"enabled": True}}, "objectStore.url"),
                ({"fullnameOverride": "a.b"}, "host names"),
                ({"podLabels": {"app.kubernetes.io/part-of": "shop"}}, "finds its pods"),
                ({"extraVolumes": [{"name": "data"}]}, "another name"),
                ({"security": {"acls": False}}, "enforced"),
                ({"settings": {"super.users": "User:ann"}}, "security.superUsers"),
                ({"settings": {"sasl.enabled.mechanisms": "OAUTHBEARER"}}, "add PLAIN"),
                ({"tls": {"secret": "a", "issuerRef": {"name": "b"}}}, "either"),
                ({"tls": {"issuerRef": {"name": "b"}}, "external": {"type": "NodePort"}}, "external.domain")]:
            with self.subTest(values), self.assertRaisesRegex(AssertionError, message):
                render(values)


if __name__ == "__main__":
    unittest.main()
