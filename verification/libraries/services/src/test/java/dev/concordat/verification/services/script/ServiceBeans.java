package dev.concordat.verification.services.script;

import dev.concordat.verification.services.store.Store;
import org.springframework.cache.CacheManager;
import org.springframework.cache.annotation.EnableCaching;
import org.springframework.cache.concurrent.ConcurrentMapCacheManager;
import org.springframework.context.ApplicationEventPublisher;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Import;
import org.springframework.jms.core.JmsTemplate;

/** The beans of one service that scripts use. The monolith has the same ones for each database. */
@EnableCaching
@Import({Boundaries.class, Balances.class, Listeners.class})
public record ServiceBeans(
        Boundaries boundaries,
        Store store,
        Balances balances,
        JmsTemplate jms,
        ApplicationEventPublisher events,
        CacheManager caches) {

    @Bean
    static CacheManager cacheManager() {
        return new ConcurrentMapCacheManager("balances");
    }

    public void clearCache() {
        caches.getCache("balances").clear();
    }
}
