package dev.concordat.coordinator.discovery;

import dev.concordat.protocol.internal.discovery.ServiceEntry;
import dev.concordat.protocol.internal.json.Json;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.KeeperException;
import org.apache.zookeeper.Op;
import org.apache.zookeeper.ZooDefs;
import org.apache.zookeeper.ZooKeeper;
import org.apache.zookeeper.client.ZKClientConfig;
import org.apache.zookeeper.data.ACL;
import org.apache.zookeeper.data.Stat;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.boot.ssl.SslBundle;

/** Keeps the entry as an ephemeral node below {@code /services}, in the format of Spring Cloud Zookeeper. */
public final class ZooKeeperRegistrar implements Registrar {

    private static final Logger LOG = LoggerFactory.getLogger(ZooKeeperRegistrar.class);
    private static final String ROOT = "/services";
    private static final String PAYLOAD = "org.springframework.cloud.zookeeper.discovery.ZookeeperInstance";
    private static final int ANY_VERSION = -1;

    private final String servers;
    private final String service;
    private final @Nullable Supplier<String> digest;
    private final @Nullable Supplier<SslBundle> tls;
    private @Nullable ZooKeeper session;
    private @Nullable ZooKeeperTls stores;

    /**
     * Creates a registrar that connects on first use.
     *
     * @param servers the connect string
     * @param digest supplies the current {@code user:password} for digest authentication; null for none
     * @param tls supplies the current bundle for each new session; null for plain connections
     */
    public ZooKeeperRegistrar(
            String servers, String service, @Nullable Supplier<String> digest, @Nullable Supplier<SslBundle> tls) {
        this.servers = servers;
        this.service = service;
        this.digest = digest;
        this.tls = tls;
    }

    @Override
    public void ensureRegistered(ServiceEntry entry) throws IOException, InterruptedException {
        try {
            ensureNode(session == null ? connect() : session, entry);
        } catch (KeeperException e) {
            // A session cannot be resumed after it expired, and a server that lost its data refuses it forever.
            remove(entry);
            throw new IOException(e.getMessage(), e);
        }
    }

    private void ensureNode(ZooKeeper zooKeeper, ServiceEntry entry) throws KeeperException, InterruptedException {
        String path = ROOT + "/" + service + "/" + entry.id();
        Stat stored = zooKeeper.exists(path, false);
        if (stored != null && stored.getEphemeralOwner() == zooKeeper.getSessionId()) {
            return;
        }
        createParent(zooKeeper, ROOT, ZooDefs.Ids.OPEN_ACL_UNSAFE);
        createParent(zooKeeper, ROOT + "/" + service, acl());
        if (digest != null) {
            restrict(zooKeeper, ROOT + "/" + service);
        }
        Op create = Op.create(path, document(entry), acl(), CreateMode.EPHEMERAL);
        // A node of an earlier session would disappear when that session expires.
        zooKeeper.multi(stored == null ? List.of(create) : List.of(Op.delete(path, ANY_VERSION), create));
    }

    private static void createParent(ZooKeeper zooKeeper, String path, List<ACL> acl)
            throws KeeperException, InterruptedException {
        try {
            if (zooKeeper.exists(path, false) == null) {
                zooKeeper.create(path, new byte[0], acl, CreateMode.PERSISTENT);
            }
        } catch (KeeperException.NodeExistsException ignored) {
            // Another node created it.
        }
    }

    /** Revokes anonymous writes from a parent that was created before the user was set. Grants to others stay. */
    private void restrict(ZooKeeper zooKeeper, String path) throws KeeperException, InterruptedException {
        try {
            Stat stat = new Stat();
            List<ACL> grants = new ArrayList<>(zooKeeper.getACL(path, stat));
            if (grants.removeIf(grant ->
                    grant.getId().equals(ZooDefs.Ids.ANYONE_ID_UNSAFE) && grant.getPerms() != ZooDefs.Perms.READ)) {
                grants.addAll(acl());
                zooKeeper.setACL(path, grants, stat.getAversion());
                LOG.info("Revoked anonymous writes in ZooKeeper, path={}", path);
            }
        } catch (KeeperException.BadVersionException ignored) {
            // Another node restricted it.
        } catch (KeeperException.NoAuthException denied) {
            LOG.warn(
                    "Anonymous clients may be able to add entries in ZooKeeper, and this user cannot change that. Restrict the ACL, path={}",
                    path);
        }
    }

    /** With authentication, only this user can add or change entries, and all clients can read them. */
    private List<ACL> acl() {
        return digest == null
                ? ZooDefs.Ids.OPEN_ACL_UNSAFE
                : Stream.concat(ZooDefs.Ids.CREATOR_ALL_ACL.stream(), ZooDefs.Ids.READ_ACL_UNSAFE.stream())
                        .toList();
    }

    private byte[] document(ServiceEntry entry) {
        Map<String, Object> payload = new LinkedHashMap<>();
        payload.put("@class", PAYLOAD);
        payload.put("id", entry.id());
        payload.put("name", service);
        payload.put("metadata", entry.metadata());
        return Json.wire()
                .writeBytes(Map.of(
                        "name",
                        service,
                        "id",
                        entry.id(),
                        "address",
                        entry.url().getHost(),
                        entry.secure() ? "sslPort" : "port",
                        entry.port(),
                        "payload",
                        payload,
                        "registrationTimeUTC",
                        Instant.now().toEpochMilli(),
                        "uriSpec",
                        Map.of("parts", List.of(Map.of("value", entry.url().toString(), "variable", false))),
                        "serviceType",
                        "DYNAMIC"));
    }

    private ZooKeeper connect() throws IOException {
        ZKClientConfig config = new ZKClientConfig();
        config.setProperty(ZKClientConfig.ZOOKEEPER_REQUEST_TIMEOUT, String.valueOf(TTL.toMillis()));
        if (tls != null) {
            if (stores != null) {
                stores.close();
            }
            stores = ZooKeeperTls.configure(config, tls.get());
        }
        ZooKeeper connected = new ZooKeeper(servers, (int) TTL.toMillis(), event -> {}, config);
        if (digest != null) {
            connected.addAuthInfo("digest", digest.get().getBytes(StandardCharsets.UTF_8));
        }
        session = connected;
        return connected;
    }

    @Override
    public void remove(ServiceEntry entry) throws IOException, InterruptedException {
        ZooKeeper closing = session;
        session = null;
        try {
            if (closing != null) {
                closing.close();
            }
        } finally {
            if (stores != null) {
                stores.close();
                stores = null;
            }
        }
    }
}
