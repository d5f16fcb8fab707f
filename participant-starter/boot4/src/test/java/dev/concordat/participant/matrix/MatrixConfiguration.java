package dev.concordat.participant.matrix;

import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import org.springframework.cache.annotation.EnableCaching;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Import;
import org.springframework.resilience.annotation.EnableResilientMethods;
import org.springframework.scheduling.annotation.EnableAsync;
import org.springframework.scheduling.concurrent.ThreadPoolTaskExecutor;
import org.springframework.scheduling.concurrent.ThreadPoolTaskScheduler;
import org.springframework.security.config.annotation.method.configuration.EnableMethodSecurity;

/** Enables every feature that adds advice to methods, and defines several kinds of executors. */
@Configuration(proxyBeanMethods = false)
@EnableAsync
@EnableCaching
@EnableResilientMethods
@EnableMethodSecurity
@Import({Ledger.class, PlainSteps.class, GlobalSteps.class, Around.class, Futures.class, Desk.class})
public class MatrixConfiguration {

    /** An executor that is created manually, as in tutorials. */
    @Bean
    ThreadPoolTaskExecutor applicationTaskExecutor() {
        ThreadPoolTaskExecutor executor = new ThreadPoolTaskExecutor();
        executor.setCorePoolSize(8);
        executor.initialize();
        return executor;
    }

    /** A JDK executor, whose tasks are not decorated. */
    @Bean(destroyMethod = "shutdownNow")
    ExecutorService foreign() {
        return Executors.newFixedThreadPool(1);
    }

    @Bean
    PooledBreakers breakers() {
        return new PooledBreakers();
    }

    @Bean
    ThreadPoolTaskScheduler later() {
        return new ThreadPoolTaskScheduler();
    }
}
