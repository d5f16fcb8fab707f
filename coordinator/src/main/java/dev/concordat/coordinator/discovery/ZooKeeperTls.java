package dev.concordat.coordinator.discovery;

import java.io.Closeable;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.util.Collections;
import java.util.Objects;
import java.util.UUID;
import org.apache.zookeeper.ClientCnxnSocketNetty;
import org.apache.zookeeper.client.ZKClientConfig;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.ssl.SslBundle;
import org.springframework.util.FileSystemUtils;

/**
 * Passes an SSL bundle to the ZooKeeper client, which reads its stores only from files. The files are private to this
 * user, and encrypted with a password that exists only in memory.
 */
final class ZooKeeperTls implements Closeable {

    private final Path directory;
    private final String password = UUID.randomUUID().toString();

    private ZooKeeperTls(Path directory) {
        this.directory = directory;
    }

    /** Enables TLS in the configuration. The result must stay open for as long as the client may reconnect. */
    static ZooKeeperTls configure(ZKClientConfig config, SslBundle bundle) throws IOException {
        config.setProperty(ZKClientConfig.SECURE_CLIENT, "true");
        config.setProperty(ZKClientConfig.ZOOKEEPER_CLIENT_CNXN_SOCKET, ClientCnxnSocketNetty.class.getName());
        ZooKeeperTls files = new ZooKeeperTls(Files.createTempDirectory("concordat-zookeeper-"));
        try {
            files.write(config, "keyStore", bundle.getStores().getKeyStore(), bundle);
            files.write(config, "trustStore", bundle.getStores().getTrustStore(), bundle);
            return files;
        } catch (GeneralSecurityException | IOException e) {
            files.close();
            throw new IOException("cannot pass the SSL bundle to the ZooKeeper client: " + e, e);
        }
    }

    private void write(ZKClientConfig config, String name, @Nullable KeyStore store, SslBundle bundle)
            throws GeneralSecurityException, IOException {
        if (store == null) {
            return;
        }
        String keyPassword = Objects.requireNonNullElse(
                bundle.getKey().getPassword(),
                Objects.requireNonNullElse(bundle.getStores().getKeyStorePassword(), ""));
        KeyStore copy = KeyStore.getInstance("PKCS12");
        copy.load(null, null);
        for (String alias : Collections.list(store.aliases())) {
            if (name.equals("keyStore") && store.isKeyEntry(alias)) {
                copy.setKeyEntry(
                        alias,
                        store.getKey(alias, keyPassword.toCharArray()),
                        password.toCharArray(),
                        store.getCertificateChain(alias));
            } else {
                copy.setCertificateEntry(alias, store.getCertificate(alias));
            }
        }
        Path file = directory.resolve(name + ".p12");
        try (OutputStream out = Files.newOutputStream(file)) {
            copy.store(out, password.toCharArray());
        }
        config.setProperty("zookeeper.ssl." + name + ".location", file.toString());
        config.setProperty("zookeeper.ssl." + name + ".password", password);
    }

    @Override
    public void close() throws IOException {
        FileSystemUtils.deleteRecursively(directory);
    }
}
