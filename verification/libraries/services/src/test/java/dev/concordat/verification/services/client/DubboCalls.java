package dev.concordat.verification.services.client;

import java.net.URI;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.apache.dubbo.config.ReferenceConfig;
import org.apache.dubbo.rpc.model.ModuleModel;

/** Sends the path of a URL as the argument. With Spring MVC 7, a plain {@code ServiceConfig} cannot start a {@code tri} server. */
public final class DubboCalls implements Calls {

    /** 127.0.0.1 as one number. Dubbo replaces {@code localhost} and hosts that start with 127 by other interfaces. */
    public static final String LOOPBACK = "2130706433";

    /** The service of every application. */
    public interface Paths {

        String post(String path);
    }

    private final ModuleModel module;
    private final Map<Integer, Paths> references = new ConcurrentHashMap<>();

    DubboCalls(ModuleModel module) {
        this.module = module;
    }

    @Override
    public String call(URI url) {
        return references.computeIfAbsent(url.getPort(), this::refer).post(url.getPath());
    }

    private Paths refer(int port) {
        ReferenceConfig<Paths> reference = new ReferenceConfig<>(module);
        reference.setInterface(Paths.class);
        reference.setUrl("dubbo://" + LOOPBACK + ":" + port);
        reference.setTimeout((int) Duration.ofMinutes(3).toMillis());
        return reference.get();
    }
}
