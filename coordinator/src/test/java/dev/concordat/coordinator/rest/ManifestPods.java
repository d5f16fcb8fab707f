package dev.concordat.coordinator.rest;

import dev.concordat.verification.support.Ports;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import org.yaml.snakeyaml.Yaml;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** Runs three nodes with the variables of the Kubernetes manifest. Only addresses and mount paths are replaced. */
final class ManifestPods implements AutoCloseable {

    static final String[] OPERATOR = {
        "Authorization", "Bearer the-token-of-the-operator", "Content-Type", "application/json"
    };

    private static final Path KUBERNETES = Path.of("deploy", "kubernetes");

    private final Path directory;
    private final Map<String, String> replacements = new LinkedHashMap<>();
    private final Map<Integer, RunningNode> running = new HashMap<>();
    private final List<Integer> httpPorts = new ArrayList<>();

    ManifestPods(Path directory) throws IOException {
        this.directory = directory;
        for (int pod = 0; pod < 3; pod++) {
            httpPorts.add(Ports.free());
            replacements.put("concordat-" + pod + ".concordat-nodes.concordat:8700", "127.0.0.1:" + httpPorts.get(pod));
            replacements.put("concordat-" + pod + ".concordat-nodes:8800", "127.0.0.1:" + Ports.free());
        }
        replacements.put("0.0.0.0", "127.0.0.1");
        replacements.put("/etc/concordat", directory.toString());
        Files.writeString(directory.resolve("tokens"), "alice operator the-token-of-the-operator");
        Files.writeString(directory.resolve("participant-token"), "the-token-for-callbacks");
    }

    /** Starts the pod on the named volume, without the given variables. */
    RunningNode start(int pod, String volume, String... omitted) throws IOException {
        Map<String, String> variables = variables(pod);
        variables.keySet().removeAll(List.of(omitted));
        List<String> arguments = new ArrayList<>();
        variables.forEach((name, value) ->
                arguments.add("--" + name.toLowerCase(Locale.ROOT).replace('_', '.') + "=" + localize(value)));
        RunningNode node = RunningNode.startUnready(
                httpPorts.get(pod), directory.resolve(volume), arguments.toArray(String[]::new));
        running.put(pod, node);
        return node;
    }

    private static Map<String, String> variables(int pod) throws IOException {
        Map<String, String> variables = new LinkedHashMap<>();
        for (String line : Files.readAllLines(KUBERNETES.resolve("settings.env"))) {
            variables.put(line.split("=", 2)[0], line.split("=", 2)[1]);
        }
        Object manifest = new Yaml().load(Files.readString(KUBERNETES.resolve("coordinators.yaml")));
        JsonNode statefulSet = JsonMapper.shared().valueToTree(manifest);
        Map<String, String> fields = Map.of("metadata.name", "concordat-" + pod, "metadata.namespace", "concordat");
        for (JsonNode variable : statefulSet.at("/spec/template/spec/containers/0/env")) {
            String value = fields.getOrDefault(
                    variable.at("/valueFrom/fieldRef/fieldPath").asString(""),
                    variable.path("value").asString(""));
            for (Map.Entry<String, String> earlier : variables.entrySet()) {
                value = value.replace("$(" + earlier.getKey() + ")", earlier.getValue());
            }
            variables.put(variable.path("name").asString(), value);
        }
        // Only other variables use it, and a node rejects it as an argument.
        variables.remove("NAMESPACE");
        return variables;
    }

    /** Replaces the cluster's addresses and paths with those of the test. */
    String localize(String text) {
        String local = text;
        for (Map.Entry<String, String> replacement : replacements.entrySet()) {
            local = local.replace(replacement.getKey(), replacement.getValue());
        }
        return local;
    }

    RunningNode node(int pod) {
        return Objects.requireNonNull(running.get(pod));
    }

    void stop(int pod) {
        node(pod).close();
        running.remove(pod);
    }

    @Override
    public void close() {
        running.values().forEach(RunningNode::close);
    }
}
