"""Stands in for the scheduler and the kubelet: runs the command, the probes and the preStop hook of each pod."""

import base64
import os
import shutil
import threading
import time
import urllib.request

import control_plane
from containers import expand

# On a busy machine, a start can time out while it waits for the API or for other nodes.
MAX_RESTARTS = 2


class Pod:
    """One pod, from its creation to its deletion. Each pod has a new address; the volume of its claim stays."""

    def __init__(self, cluster, manifest, machine):
        self.cluster = cluster
        self.api = cluster.api
        self.name = manifest["metadata"]["name"]
        self.uid = manifest["metadata"]["uid"]
        self.spec = manifest["spec"]
        self.container_spec, = self.spec["containers"]
        self.machine = machine
        self.is_ready = False
        self.is_deleted = threading.Event()
        self.is_gone = False
        self.is_killed = False
        self.hook_code = None
        self.api.request("POST", "pods/%s/binding" % self.name,
                         {"metadata": {"name": self.name}, "target": {"name": machine}})
        self.container = self._create_container()

    def _create_container(self):
        security = self.spec["securityContext"]
        assert security["runAsNonRoot"] and self.container_spec["securityContext"]["readOnlyRootFilesystem"]
        volumes = self.update_volumes()
        mounts = {mount["mountPath"]: volumes[mount["name"]] for mount in self.container_spec["volumeMounts"]}
        environment = self._environment()
        return self.cluster.engine.create(
            "pod-" + self.uid[:8],
            entrypoint=self.container_spec["command"],
            arguments=[expand(argument, environment) for argument in self.container_spec["args"]],
            environment=environment,
            mounts=mounts | self.cluster.images[self.container_spec["image"]],
            user=[security["runAsUser"], security["runAsGroup"]],
            groups=[security["fsGroup"]])

    def update_volumes(self):
        """Returns their directories by name. A volume belongs to root, and the group of the pod may write."""
        directories = {}
        for volume in self.spec["volumes"]:
            claim = volume.get("persistentVolumeClaim", {}).get("claimName")
            directory = self.cluster.work / (claim or self.uid + volume["name"])
            directory.mkdir(exist_ok=True)
            if claim:
                (directory / "lost+found").mkdir(0o700, exist_ok=True)
            os.chown(directory, 0, self.spec["securityContext"]["fsGroup"])
            directory.chmod(0o2775)
            for name, text in self._files(volume).items():
                (directory / "..new").write_text(text)
                (directory / "..new").rename(directory / name)
            directories[volume["name"]] = str(directory)
        return directories

    def _files(self, volume):
        if "configMap" in volume:
            found = self.api.get("configmaps/" + volume["configMap"]["name"])
            return {} if not found and volume["configMap"].get("optional") else found["data"]
        if "secret" in volume:
            return self._secret(volume["secret"]["secretName"])
        if "projected" in volume:
            token = self.api.request("POST", "serviceaccounts/%s/token" % self.spec["serviceAccountName"], {"spec": {}})
            return {"token": token["status"]["token"], "ca.crt": self.api.certificate,
                    "namespace": control_plane.NAMESPACE}
        return {}

    def _secret(self, name):
        return {key: base64.b64decode(value).decode() for key, value in self.api.get("secrets/" + name)["data"].items()}

    def _environment(self):
        fields = {"metadata.name": self.name, "metadata.namespace": control_plane.NAMESPACE,
                  "spec.nodeName": self.machine}
        variables = {"KUBERNETES_SERVICE_HOST": control_plane.ADDRESS,
                     "KUBERNETES_SERVICE_PORT": str(control_plane.PORT),
                     # the start-up caches of the image fit only its own release
                     "MILLRACE_AOT": "on" if self.container_spec["image"] in self.cluster.engine.tags else "off",
                     "AWS_EC2_METADATA_DISABLED": "true",
                     "MILLRACE_JVM_OPTS": "-XX:TieredStopAtLevel=1"}
        for source in self.container_spec.get("envFrom", []):
            variables.update(self._secret(source["secretRef"]["name"]))
        for variable in self.container_spec["env"]:
            source = variable.get("valueFrom", {})
            if "fieldRef" in source:
                value = fields[source["fieldRef"]["fieldPath"]]
            elif "secretKeyRef" in source:
                if source["secretKeyRef"].get("optional"):  # no test creates such a Secret
                    continue
                value = self._secret(source["secretKeyRef"]["name"])[source["secretKeyRef"]["key"]]
            else:
                value = expand(variable["value"], variables)
            variables[variable["name"]] = value
        return variables

    def run(self):
        """Returns when the pod is deleted. A ready node that ends by itself fails the test."""
        self._report("Running")
        self.container.start()
        if self.spec["restartPolicy"] == "Never":
            self._report("Failed" if self.container.process.wait() else "Succeeded")
            self.is_deleted.wait()
        else:
            self._probe_until_deleted()
            self._stop()
            self.api.request("DELETE", "pods/" + self.name, {"gracePeriodSeconds": 0})
        self.is_gone = True

    def _probe_until_deleted(self):
        failures = 0
        restarts_left = MAX_RESTARTS
        while not self.is_deleted.wait(2):
            if not self.container.is_running() and not self.is_killed:
                assert restarts_left and not self.is_ready, self.name + " has ended"
                restarts_left -= 1
                self.container.start()
            probes = ["readinessProbe"] if self.is_ready else ["startupProbe", "livenessProbe", "readinessProbe"]
            passes = all(self.responds(**self.container_spec[probe]["httpGet"]) for probe in probes)
            failures = 0 if passes else failures + 1
            is_certain = passes or failures >= self.container_spec["readinessProbe"]["failureThreshold"]
            if passes != self.is_ready and is_certain:
                self.is_ready = passes
                self._report("Running")

    def responds(self, path, port, scheme="HTTP"):
        number, = [each["containerPort"] for each in self.container_spec["ports"] if each["name"] == port]
        try:
            url = "%s://%s:%d%s" % (scheme, self.container.address, number, path)
            return urllib.request.urlopen(url, timeout=5).status == 200
        except OSError:
            return False

    def _stop(self):
        """The process of a removed node ends during the hook."""
        if self.container.is_running():
            hook = self.container_spec["lifecycle"]["preStop"]["exec"]["command"]
            self.hook_code = self.container.try_run(*hook, seconds=600)[0]
        self.container.terminate()

    def _report(self, phase):
        if self.cluster.closed.is_set():
            return
        now = time.strftime("%Y-%m-%dT%H:%M:%SZ", time.gmtime())
        ready = {"type": "Ready", "status": str(self.is_ready), "lastTransitionTime": now}
        status = {"phase": phase, "podIP": self.container.address, "conditions": [ready]}
        self.api.request("PATCH", "pods/%s/status" % self.name, {"status": status})

    def kill(self, loses_disk=False):
        """As a failure of its machine does. Kubernetes then replaces the pod."""
        self.is_killed = True
        self.container.kill()
        if loses_disk:
            shutil.rmtree(self.cluster.work / ("data-" + self.name))
        self.api.request("DELETE", "pods/" + self.name)

    def has_logged(self, text):
        return any(text in line for line in self.container.log)
