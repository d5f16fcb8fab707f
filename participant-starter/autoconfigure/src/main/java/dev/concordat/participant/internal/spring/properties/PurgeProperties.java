package dev.concordat.participant.internal.spring.properties;

import dev.concordat.participant.internal.spring.settings.InvalidSettingException;
import dev.concordat.protocol.ParticipantName;
import java.util.List;
import java.util.stream.Stream;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.context.properties.bind.DefaultValue;

/**
 * Purging of all tables.
 *
 * @param formerNames Earlier names of this participant. Their fence rows, TCC records and idempotency keys are purged like its own.
 */
@ConfigurationProperties("concordat.participant")
public record PurgeProperties(@DefaultValue List<String> formerNames) {

    /**
     * Returns the participants whose rows this service purges.
     *
     * @throws InvalidSettingException if a former name is invalid
     */
    public List<ParticipantName> participants(ParticipantName own) {
        try {
            return Stream.concat(Stream.of(own), formerNames.stream().map(ParticipantName::new))
                    .distinct()
                    .toList();
        } catch (IllegalArgumentException e) {
            throw new InvalidSettingException(
                    "concordat.participant.former-names has an invalid name: " + e.getMessage() + ".",
                    "List the names as they appear in the column participant of concordat_fence.");
        }
    }
}
