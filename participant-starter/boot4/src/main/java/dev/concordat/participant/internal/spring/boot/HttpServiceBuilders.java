package dev.concordat.participant.internal.spring.boot;

import dev.concordat.participant.internal.adapter.springweb.RestClients;
import java.util.ArrayList;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.core.Ordered;
import org.springframework.web.client.RestClient;
import org.springframework.web.client.support.RestClientHttpServiceGroupConfigurer;

/** Gives each HTTP service group a builder whose client can stream outside transactions. */
public final class HttpServiceBuilders implements RestClientHttpServiceGroupConfigurer {

    private static final Logger LOG = LoggerFactory.getLogger(HttpServiceBuilders.class);

    @Override
    public void configureGroups(Groups<RestClient.Builder> groups) {
        List<String> names = new ArrayList<>();
        groups.forEachProxyFactory((group, factory) -> names.add(group.name()));
        for (String name : names) {
            try {
                groups.filterByName(name).forEachClient(group -> RestClients.newBuilder());
            } catch (IllegalStateException initialized) {
                // Spring has no query for this.
                LOG.debug("An HTTP service group already has a builder, group={}", name, initialized);
            }
        }
    }

    /** Runs just before Boot's first configurer, and so after any that supplies a builder of the application. */
    @Override
    public int getOrder() {
        return Ordered.HIGHEST_PRECEDENCE + 9;
    }
}
