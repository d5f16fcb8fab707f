package dev.concordat.coordinator.deploy;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatNoException;

import com.google.gson.Gson;
import com.google.gson.JsonElement;
import com.google.gson.JsonPrimitive;
import dev.concordat.coordinator.security.TokenFile;
import io.kubernetes.client.openapi.models.V1ConfigMap;
import io.kubernetes.client.openapi.models.V1Deployment;
import io.kubernetes.client.openapi.models.V1Namespace;
import io.kubernetes.client.openapi.models.V1NetworkPolicy;
import io.kubernetes.client.openapi.models.V1PodDisruptionBudget;
import io.kubernetes.client.openapi.models.V1Secret;
import io.kubernetes.client.openapi.models.V1Service;
import io.kubernetes.client.openapi.models.V1StatefulSet;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import org.yaml.snakeyaml.Yaml;

/** Checks that the deployment files are valid for Kubernetes and the coordinator. Runs no cluster. */
class DeploymentFilesTest {

    private static final Path ROOT = Path.of("..");
    private static final Path KUBERNETES = Path.of("deploy", "kubernetes");
    /** Excludes the variables that Compose substitutes itself. */
    private static final Pattern VARIABLE = Pattern.compile("(?<![{])\\bCONCORDAT_[A-Z_]+");

    /** The validator for each kind of manifest, which also detects unknown fields. */
    private static final Map<String, Check> KINDS = Map.of(
            "Namespace", V1Namespace::validateJsonElement,
            "StatefulSet", V1StatefulSet::validateJsonElement,
            "Service", V1Service::validateJsonElement,
            "ConfigMap", V1ConfigMap::validateJsonElement,
            "Secret", V1Secret::validateJsonElement,
            "PodDisruptionBudget", V1PodDisruptionBudget::validateJsonElement,
            "NetworkPolicy", V1NetworkPolicy::validateJsonElement);

    private interface Check {
        void validate(JsonElement manifest) throws IOException;
    }

    @Test
    void manifestsAreValidForKubernetes() throws IOException {
        Map<String, Object> kustomization = new Yaml().load(Files.readString(KUBERNETES.resolve("kustomization.yaml")));
        List<?> resources = (List<?>) kustomization.get("resources");
        assertThat(resources).isNotEmpty();
        for (Object resource : resources) {
            for (Object manifest : new Yaml().loadAll(Files.readString(KUBERNETES.resolve(resource.toString())))) {
                JsonElement json = new Gson().toJsonTree(manifest);
                String kind = json.getAsJsonObject().get("kind").getAsString();
                assertThat(KINDS).as("%s", resource).containsKey(kind);
                KINDS.get(kind).validate(json);
            }
        }
    }

    @Test
    void exampleOfAServiceIsValidForKubernetes() throws IOException {
        Object manifest = new Yaml().load(Files.readString(KUBERNETES.resolve("example/service.yaml")));

        assertThatNoException().isThrownBy(() -> V1Deployment.validateJsonElement(new Gson().toJsonTree(manifest)));
    }

    /** When memory is low no node is ready, and memory stays low unless leases and inquiries still reach the nodes. */
    @Test
    void servicesPublishNodesThatAreNotReady() throws IOException {
        for (Object service : new Yaml().loadAll(Files.readString(KUBERNETES.resolve("services.yaml")))) {
            assertThat(new Gson()
                            .toJsonTree(service)
                            .getAsJsonObject()
                            .getAsJsonObject("spec")
                            .get("publishNotReadyAddresses"))
                    .as("%s", service)
                    .isEqualTo(new JsonPrimitive(true));
        }
    }

    @Test
    void kubernetesBaseContainsNoToken() throws IOException {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> TokenFile.open(KUBERNETES.resolve("tokens")))
                .withMessage("it lists no token");
        assertThat(Files.readAllLines(KUBERNETES.resolve("tokens.env")))
                .allMatch(line -> line.startsWith("#") || line.endsWith("="));
    }

    @Test
    void composeRequiresEveryCredentialFromItsEnvironment() throws IOException {
        for (String file : List.of("docker-compose.yml", "sample-bank/compose/mariadb.yml")) {
            assertThat(Files.readAllLines(ROOT.resolve(file)))
                    .filteredOn(line -> line.matches(" *\\w+(TOKEN|SECRETS|(?<!RANDOM_ROOT)_PASSWORD): .*"))
                    .isNotEmpty()
                    .allMatch(line -> line.matches(".*: (\\*[\\w-]+|(&[\\w-]+ )?\\$\\{\\w+:\\?.*})"));
        }
    }

    /** A variable that matches no property would be silently ignored. */
    @Test
    void everyVariableNamesAProperty() throws IOException {
        Set<String> known = properties();
        for (Path file : List.of(
                ROOT.resolve("docker-compose.yml"),
                ROOT.resolve("docker-compose.dev.yml"),
                Path.of("deploy", "systemd", "coordinator.env"),
                Path.of("deploy", "systemd", "concordat-coordinator.service"),
                KUBERNETES.resolve("coordinators.yaml"),
                KUBERNETES.resolve("example/service.yaml"),
                KUBERNETES.resolve("settings.env"),
                KUBERNETES.resolve("tokens.env"))) {
            Set<String> named = VARIABLE.matcher(Files.readString(file))
                    .results()
                    .map(MatchResult::group)
                    .collect(Collectors.toCollection(TreeSet::new));
            assertThat(named).as("%s", file).isNotEmpty().isSubsetOf(known);
        }
    }

    /** Returns the properties of coordinators and services, spelled as environment variables. */
    private static Set<String> properties() throws IOException {
        return Pattern.compile("^\\| `(concordat\\.[a-z0-9.-]+)`", Pattern.MULTILINE)
                .matcher(Files.readString(ROOT.resolve("docs/reference/configuration.md")))
                .results()
                .map(found -> found.group(1).replace("-", "").replace('.', '_').toUpperCase(Locale.ROOT))
                .collect(Collectors.toCollection(TreeSet::new));
    }
}
