package dev.concordat.participant.autoconfigure;

import dev.concordat.participant.internal.adapter.dubbo.DubboContext;
import dev.concordat.participant.internal.jdbc.datasource.ConversationDrain;
import dev.concordat.participant.internal.recovery.lifecycle.Identity;
import dev.concordat.participant.internal.transaction.incoming.IncomingCalls;
import dev.concordat.participant.propagation.OutgoingCalls;
import java.util.Optional;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.autoconfigure.condition.ConditionalOnProperty;
import org.springframework.context.ApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Import;
import org.springframework.context.annotation.Lazy;
import org.springframework.util.function.SingletonSupplier;

/** Connects the application to the starter's Dubbo filters, which do nothing without this. */
@AutoConfiguration(after = ConcordatAutoConfiguration.class)
@ConditionalOnProperty(name = "concordat.enabled", matchIfMissing = true)
@ConditionalOnClass(name = "org.apache.dubbo.rpc.model.ModuleModel")
@Import(IncomingCallsConfiguration.class)
class DubboAutoConfiguration {

    @Bean
    @Lazy(false)
    DubboContext concordatDubboContext(
            ApplicationContext context,
            OutgoingCalls outgoing,
            Identity identity,
            ObjectProvider<IncomingCalls> incoming,
            ObjectProvider<ConversationDrain> drain) {
        return new DubboContext(
                context,
                outgoing.opener(),
                SingletonSupplier.of(() -> identity.missingSetting() == null
                        ? Optional.of(incoming.getObject())
                        : Optional.<IncomingCalls>empty())::obtain,
                () -> drain.stream()
                        .filter(ConversationDrain::isRunning)
                        .forEach(ConversationDrain::beforeServerStops));
    }
}
