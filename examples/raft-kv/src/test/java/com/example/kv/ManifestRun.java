package com.example.kv;

import static com.example.kv.Processes.check;

import io.quorate.etcd.process.EtcdProcess;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.KeyPairGenerator;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.UUID;

/** Validates the manifest with a kube-apiserver of its own on loopback. No pod is started. */
public final class ManifestRun {
  private ManifestRun() {}

  public static void main(String[] args) throws Exception {
    List<Integer> ports = Processes.freePorts(2);
    String etcd = "http://127.0.0.1:" + ports.get(0);
    Processes.start(
        "etcd",
        Map.of(),
        List.of(
            Processes.JAVA,
            "-cp",
            System.getProperty("java.class.path"),
            EtcdProcess.class.getName(),
            "--data-dir=" + Processes.RUN.resolve("etcd"),
            "--listen-client-urls=" + etcd,
            "--listen-peer-urls=http://127.0.0.1:0"));
    startApiServer(etcd, ports.get(1));
    // The label makes the server warn about a pod that violates the restricted security profile.
    Processes.await(
        "the API server",
        () ->
            kubectl("label", "namespace", "default", "pod-security.kubernetes.io/warn=restricted")
                    .start()
                    .waitFor()
                == 0);
    check(
        kubectl("apply", "--dry-run=server", "--warnings-as-errors", "-f", "deploy/kv.yaml")
                .inheritIO()
                .start()
                .waitFor()
            == 0,
        "the manifest was rejected");
  }

  private static void startApiServer(String etcd, int port) throws Exception {
    String token = UUID.randomUUID().toString();
    byte[] der = KeyPairGenerator.getInstance("RSA").generateKeyPair().getPrivate().getEncoded();
    String pem = "-----BEGIN PRIVATE KEY-----\n%s\n-----END PRIVATE KEY-----\n";
    Path key = write("accounts.key", pem.formatted(Base64.getMimeEncoder().encodeToString(der)));
    Processes.start(
        "kube-apiserver",
        Map.of(),
        List.of(
            "kube-apiserver",
            "--etcd-servers=" + etcd,
            "--bind-address=127.0.0.1",
            "--advertise-address=127.0.0.1",
            "--secure-port=" + port,
            "--endpoint-reconciler-type=none",
            "--cert-dir=" + Processes.RUN.resolve("certs"),
            "--token-auth-file=" + write("tokens", token + ",admin,1,system:masters\n"),
            "--authorization-mode=RBAC",
            "--service-account-issuer=https://127.0.0.1:" + port,
            "--service-account-key-file=" + key,
            "--service-account-signing-key-file=" + key,
            "--service-cluster-ip-range=10.0.0.0/24"));
    write(
        "kubeconfig",
        """
        apiVersion: v1
        kind: Config
        current-context: local
        contexts: [{name: local, context: {cluster: local, user: local, namespace: default}}]
        clusters:
          - name: local
            cluster: {server: "https://127.0.0.1:%s", certificate-authority: certs/apiserver.crt}
        users: [{name: local, user: {token: "%s"}}]
        """
            .formatted(port, token));
  }

  private static Path write(String name, String text) throws IOException {
    return Files.writeString(Processes.RUN.resolve(name), text);
  }

  private static ProcessBuilder kubectl(String... arguments) {
    var command =
        new ArrayList<>(
            List.of(
                "kubectl",
                "--kubeconfig=" + Processes.RUN.resolve("kubeconfig"),
                "--cache-dir=" + Processes.RUN.resolve("kubectl")));
    command.addAll(List.of(arguments));
    return new ProcessBuilder(command);
  }
}
