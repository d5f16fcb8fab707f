package dev.concordat.participant.internal.spring.report;

import dev.concordat.participant.internal.spring.properties.MissingTransactionalProperties;
import dev.concordat.participant.internal.spring.properties.ProcedureProperties;
import dev.concordat.participant.internal.spring.properties.SignatureProperties;
import dev.concordat.participant.internal.spring.properties.SingleTransactionProperties;
import dev.concordat.participant.internal.spring.properties.ThreadsProperties;
import dev.concordat.participant.internal.spring.properties.UndoneCallProperties;
import dev.concordat.participant.internal.spring.properties.XaNameProperties;
import dev.concordat.participant.internal.spring.settings.Defaults;
import dev.concordat.protocol.internal.BuildVersion;
import dev.concordat.protocol.internal.HeartbeatTerms;
import java.util.Locale;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.boot.context.event.ApplicationReadyEvent;
import org.springframework.context.ApplicationListener;
import org.springframework.core.env.Environment;

/**
 * Logs at startup the starter's version and main settings, and whether the application's clients and executors participate in global
 * transactions, one line per bean.
 */
public final class ParticipationReport implements ApplicationListener<ApplicationReadyEvent> {

    private static final Logger LOG = LoggerFactory.getLogger(ParticipationReport.class);

    private final ObjectProvider<Participation.Source> sources;
    private final Environment environment;

    public ParticipationReport(ObjectProvider<Participation.Source> sources, Environment environment) {
        this.sources = sources;
        this.environment = environment;
    }

    @Override
    public void onApplicationEvent(ApplicationReadyEvent ready) {
        LOG.info(
                "Concordat started, version={}, defaults={}, singleTransaction={}, contextlessWork={}, missingTransactional={},"
                        + " paddedXaNames={}, acceptTickets={}, abortOnUndoneCall={}, undeclaredSessionSettings={},"
                        + " mysqlDeadlockDetection={}, rocketmqOutbox={}, resetSettingsBetweenCalls={},"
                        + " abortOnIgnoredRollback={}, heartbeatTimeout={}, gracefulShutdown={},"
                        + " rejectUndeclaredBehindAspect={}",
                BuildVersion.current(),
                Defaults.selected(environment).orElse("none"),
                SingleTransactionProperties.isSet(environment),
                ThreadsProperties.readContextlessWork(environment).name().toLowerCase(Locale.ROOT),
                MissingTransactionalProperties.read(environment)
                        .missingTransactional()
                        .name()
                        .toLowerCase(Locale.ROOT),
                XaNameProperties.isSet(environment),
                SignatureProperties.read(environment).allowsTickets(),
                UndoneCallProperties.isSet(environment),
                Defaults.get(environment, "concordat.participant.undeclared-session-settings", String.class)
                        .orElse("warn"),
                Defaults.isSet(environment, "concordat.participant.mysql-deadlock-detection"),
                Defaults.isSet(environment, "concordat.outbox.rocketmq"),
                Defaults.isSet(environment, "concordat.participant.reset-settings-between-calls"),
                ProcedureProperties.isSet(environment),
                Defaults.get(environment, HeartbeatTerms.PROPERTY, String.class).orElse("off"),
                Defaults.isSet(environment, "concordat.participant.graceful-shutdown"),
                Defaults.isSet(environment, "concordat.participant.reject-undeclared-behind-aspect"));
        sources.orderedStream().forEach(ParticipationReport::log);
    }

    /** The report must never fail the startup; an inspected bean may be a mock. */
    private static void log(Participation.Source source) {
        try {
            source.all()
                    .forEach(participation -> LOG.info(
                            "Participation in global transactions, kind={}, bean={}, status={}, reason={}",
                            participation.kind(),
                            participation.name(),
                            participation.status().label(),
                            participation.reason()));
        } catch (RuntimeException | LinkageError e) {
            LOG.debug("Could not determine which beans participate in global transactions, source={}", source, e);
        }
    }
}
