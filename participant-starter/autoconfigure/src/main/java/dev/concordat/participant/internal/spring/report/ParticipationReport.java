package dev.concordat.participant.internal.spring.report;

import dev.concordat.participant.internal.spring.participation.Participation;
import dev.concordat.participant.internal.spring.properties.DeadlockProperties;
import dev.concordat.participant.internal.spring.properties.HeartbeatProperties;
import dev.concordat.participant.internal.spring.properties.MissingTransactionalProperties;
import dev.concordat.participant.internal.spring.properties.SessionSettingsProperties;
import dev.concordat.participant.internal.spring.properties.SignatureProperties;
import dev.concordat.participant.internal.spring.properties.ThreadsProperties;
import dev.concordat.protocol.internal.BuildVersion;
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
                "Concordat started, version={}, contextlessWork={}, missingTransactional={}, acceptTickets={}, undeclaredSessionSettings={},"
                        + " mysqlDeadlockDetection={}, heartbeatTimeout={}",
                BuildVersion.current(),
                lowerCase(ThreadsProperties.readContextlessWork(environment)),
                lowerCase(MissingTransactionalProperties.read(environment).missingTransactional()),
                SignatureProperties.read(environment).acceptTickets(),
                lowerCase(SessionSettingsProperties.read(environment).undeclaredSessionSettings()),
                DeadlockProperties.isSet(environment),
                HeartbeatProperties.read(environment).heartbeatTimeout());
        sources.orderedStream().forEach(ParticipationReport::log);
    }

    private static String lowerCase(Enum<?> value) {
        return value.name().toLowerCase(Locale.ROOT);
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
