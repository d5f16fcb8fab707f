package dev.concordat.sample.transfer;

import dev.concordat.sample.AotCacheWarning;
import dev.concordat.sample.LockTimeouts;
import dev.concordat.sample.PreparedBranches;
import dev.concordat.sample.ProblemAdvice;
import dev.concordat.sample.StrictJson;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.SpringBootApplication;
import org.springframework.boot.context.properties.EnableConfigurationProperties;
import org.springframework.context.annotation.Import;

/** Starts the transfer service. */
@SpringBootApplication(proxyBeanMethods = false)
@EnableConfigurationProperties(TransferProperties.class)
@Import({LockTimeouts.class, PreparedBranches.class, ProblemAdvice.class, AotCacheWarning.class, StrictJson.class})
class TransferApplication {

    public static void main(String[] arguments) {
        // On Java 25 Netty avoids Unsafe by default, and the embedded Artemis then cannot load its journal after a
        // restart.
        System.getProperties().putIfAbsent("io.netty.noUnsafe", "false");
        SpringApplication.run(TransferApplication.class, arguments);
    }
}
