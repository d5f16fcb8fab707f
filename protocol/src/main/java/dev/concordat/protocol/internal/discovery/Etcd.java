package dev.concordat.protocol.internal.discovery;

import dev.concordat.protocol.internal.json.Json;
import dev.concordat.protocol.internal.json.JsonException;
import dev.concordat.protocol.internal.json.JsonValue;
import java.io.IOException;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Stores service entries in etcd through its JSON gateway. An entry is the key {@code /services/<service>/<id>} with the value
 * {@code {"url": ..., "metadata": {...}}}. Thread-safe.
 */
public final class Etcd {

    private static final int PRECONDITION_FAILED = 412;
    private static final String ROOT = "/services/";
    private static final System.Logger LOG = System.getLogger(Etcd.class.getName());

    private final RegistryHttp http;
    private final @Nullable String username;
    private final Supplier<@Nullable String> password;
    private volatile @Nullable String token;

    /** The stored form of an entry. */
    record Value(@Nullable String url, @Nullable Map<String, String> metadata) {}

    /** Creates a client, which authenticates if it has a user name, each time with the current password. */
    public Etcd(RegistryHttp http, @Nullable String username, Supplier<@Nullable String> password) {
        this.http = http;
        this.username = username;
        this.password = password;
    }

    /** Returns the entries of a service, without malformed ones. */
    public List<ServiceEntry> entries(String service) throws IOException, InterruptedException {
        String prefix = ROOT + service + "/";
        List<ServiceEntry> entries = new ArrayList<>();
        for (JsonValue stored : range(prefix)) {
            String key = decode(stored.path("key"));
            try {
                Value value = Json.wire().read(decode(stored.path("value")), Value.class);
                Map<String, String> metadata = new HashMap<>(Objects.requireNonNullElse(value.metadata(), Map.of()));
                metadata.values().removeIf(Objects::isNull);
                URI url = URI.create(Objects.requireNonNullElse(value.url(), ""));
                if (url.getHost() != null) {
                    entries.add(new ServiceEntry(key.substring(prefix.length()), url, metadata));
                }
            } catch (JsonException | IllegalArgumentException malformed) {
                LOG.log(System.Logger.Level.DEBUG, "Ignoring a malformed entry in etcd, key=" + key, malformed);
            }
        }
        return entries;
    }

    /** Returns the names of the services that have entries. */
    public List<String> services() throws IOException, InterruptedException {
        return range(ROOT)
                .valueStream()
                .map(stored ->
                        decode(stored.path("key")).substring(ROOT.length()).replaceFirst("(?s)/.*", ""))
                .distinct()
                .toList();
    }

    /** Creates a lease and returns its id. */
    public String grant(Duration ttl) throws IOException, InterruptedException {
        return call("lease/grant", Map.of("TTL", ttl.toSeconds())).path("ID").asString("");
    }

    /** Renews a lease; returns false if it no longer exists. */
    public boolean keepAlive(String lease) throws IOException, InterruptedException {
        return !call("lease/keepalive", Map.of("ID", lease))
                .path("result")
                .path("TTL")
                .asString("0")
                .equals("0");
    }

    /** Deletes a lease with its entries. */
    public void revoke(String lease) throws IOException, InterruptedException {
        call("lease/revoke", Map.of("ID", lease));
    }

    /** Stores the entry under the lease. Writes only if it is missing or differs, because etcd keeps every revision. */
    public void ensure(String service, ServiceEntry entry, String lease) throws IOException, InterruptedException {
        String key = encode(ROOT + service + "/" + entry.id());
        String value = encode(Json.wire().write(new Value(entry.url().toString(), entry.metadata())));
        JsonValue stored = call("kv/range", Map.of("key", key)).path("kvs").path(0);
        if (!stored.path("lease").asString("").equals(lease)
                || !stored.path("value").asString("").equals(value)) {
            call("kv/put", Map.of("key", key, "value", value, "lease", lease));
        }
    }

    /** Reads all keys below a prefix that ends with a slash; '0' is the character after the slash. */
    private JsonValue range(String prefix) throws IOException, InterruptedException {
        String end = prefix.substring(0, prefix.length() - 1) + "0";
        return call("kv/range", Map.of("key", encode(prefix), "range_end", encode(end)))
                .path("kvs");
    }

    private JsonValue call(String path, Map<String, ?> body) throws IOException, InterruptedException {
        if (username == null) {
            return post(path, Map.of(), body);
        }
        String cachedToken = token;
        if (cachedToken != null) {
            try {
                return post(path, headers(cachedToken), body);
            } catch (RegistryHttp.RejectedException rejected) {
                // Tokens expire and do not survive a restart, and the status that reports this differs by version.
                token = null;
            }
        }
        String fresh =
                authenticate(Map.of("name", username, "password", Objects.requireNonNullElse(password.get(), "")));
        token = fresh;
        return post(path, headers(fresh), body);
    }

    /** Returns an empty token while authentication is disabled, so that clients can get their users before it is enabled. */
    private String authenticate(Map<String, String> credentials) throws IOException, InterruptedException {
        try {
            return post("auth/authenticate", Map.of(), credentials)
                    .path("token")
                    .asString("");
        } catch (RegistryHttp.RejectedException rejected) {
            // The status differs by version.
            if (rejected.status() != PRECONDITION_FAILED
                    && !String.valueOf(rejected.getMessage()).contains("authentication is not enabled")) {
                throw rejected;
            }
            LOG.log(
                    System.Logger.Level.WARNING,
                    "A user is configured for etcd, but its authentication is disabled, so any client can change the entries");
            return "";
        }
    }

    private static Map<String, String> headers(String token) {
        return token.isEmpty() ? Map.of() : Map.of("Authorization", token);
    }

    private JsonValue post(String path, Map<String, String> headers, Map<String, ?> body)
            throws IOException, InterruptedException {
        try {
            return Json.wire().tree(http.send("POST", "/v3/" + path, headers, body));
        } catch (JsonException e) {
            throw new IOException("the response to " + path + " is not from etcd", e);
        }
    }

    private static String encode(String text) {
        return Base64.getEncoder().encodeToString(text.getBytes(StandardCharsets.UTF_8));
    }

    private static String decode(JsonValue encoded) {
        return new String(Base64.getDecoder().decode(encoded.asString("")), StandardCharsets.UTF_8);
    }
}
