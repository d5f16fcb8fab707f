package dev.concordat.coordinator.config;

import dev.concordat.coordinator.cli.aot.CacheCheck;
import java.lang.management.ManagementFactory;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.boot.web.server.context.WebServerInitializedEvent;
import org.springframework.context.event.EventListener;
import org.springframework.stereotype.Component;

/** Logs this node's identity and port once at startup. */
@Component
final class StartupLogger {

    private static final Logger LOGGER = LoggerFactory.getLogger(StartupLogger.class);

    private final NodeSettings settings;

    StartupLogger(NodeSettings settings) {
        this.settings = settings;
    }

    @EventListener
    void onWebServerStarted(WebServerInitializedEvent event) {
        LOGGER.atInfo()
                .addKeyValue("node", settings.node())
                .addKeyValue("cluster", settings.cluster())
                .addKeyValue("members", settings.members().size())
                .addKeyValue("port", event.getWebServer().getPort())
                .addKeyValue("data-dir", settings.dataDir())
                .log("Concordat coordinator listens");
        CacheCheck.warning(
                        ManagementFactory.getRuntimeMXBean().getInputArguments(),
                        System.getProperty("java.vm.info", ""))
                .ifPresent(LOGGER::warn);
    }
}
