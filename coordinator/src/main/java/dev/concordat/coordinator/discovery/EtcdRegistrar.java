package dev.concordat.coordinator.discovery;

import dev.concordat.protocol.internal.discovery.Etcd;
import dev.concordat.protocol.internal.discovery.ServiceEntry;
import java.io.IOException;
import org.jspecify.annotations.Nullable;

/** Keeps the entry under an etcd lease. */
public final class EtcdRegistrar implements Registrar {

    private final Etcd etcd;
    private final String service;
    private @Nullable String lease;

    /** Creates a registrar that connects on first use. */
    public EtcdRegistrar(Etcd etcd, String service) {
        this.etcd = etcd;
        this.service = service;
    }

    @Override
    public void ensureRegistered(ServiceEntry entry) throws IOException, InterruptedException {
        if (lease == null || !etcd.keepAlive(lease)) {
            lease = etcd.grant(TTL);
        }
        etcd.ensure(service, entry, lease);
    }

    @Override
    public void remove(ServiceEntry entry) throws IOException, InterruptedException {
        String held = lease;
        lease = null;
        if (held != null) {
            etcd.revoke(held);
        }
    }
}
