package dev.concordat.participant.autoconfigure;

import dev.concordat.participant.internal.recovery.lifecycle.Identity;
import dev.concordat.participant.internal.spring.settings.InvalidSettingException;
import dev.concordat.participant.internal.spring.settings.TrainingRun;
import dev.concordat.participant.internal.transaction.branch.Gid;
import dev.concordat.participant.internal.transaction.branch.InstanceTag;
import dev.concordat.protocol.ParticipantName;
import dev.concordat.protocol.internal.UserInput;
import java.util.Locale;
import java.util.UUID;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/** Derives the {@link Identity} from the settings, and validates them. */
final class IdentitySettings {

    private static final int INCARNATION_SUFFIX_LENGTH = 8;
    private static final ParticipantName PLACEHOLDER_NAME = new ParticipantName("nobody");

    private IdentitySettings() {}

    /**
     * Creates the identity. There is no default participant name, because names are stored durably. {@code nameOptional}
     * returns true if no name is needed because no database can participate.
     */
    static Identity of(ConcordatProperties properties, @Nullable String applicationName, BooleanSupplier nameOptional) {
        try {
            return identity(owner(properties, applicationName), properties, null);
        } catch (InvalidSettingException e) {
            if (!nameOptional.getAsBoolean()) {
                TrainingRun.tolerate(e);
            }
            return identity(
                    new Gid.Owner(properties.clusterId(), PLACEHOLDER_NAME),
                    properties,
                    e.getMessage() + " " + e.remedy());
        }
    }

    private static Identity identity(Gid.Owner owner, ConcordatProperties properties, @Nullable String missingSetting) {
        String configured = properties.participant().instance();
        String random = UUID.randomUUID().toString();
        String incarnation = InstanceTag.addTo(
                configured == null ? random : configured + "." + random.substring(0, INCARNATION_SUFFIX_LENGTH),
                owner.participant());
        return new Identity(owner, configured == null ? incarnation : configured, incarnation, missingSetting);
    }

    private static Gid.Owner owner(ConcordatProperties properties, @Nullable String applicationName) {
        String configuredName = properties.participant().name();
        String name = configuredName == null && applicationName != null ? derivedName(applicationName) : configuredName;
        if (name == null || name.isBlank()) {
            throw new InvalidSettingException(
                    "This service has no participant name, which global transactions require.",
                    "Set concordat.participant.name or spring.application.name to"
                            + " the same value on all instances of this service. In a test, add @ConcordatTest from"
                            + " dev.concordat:concordat-test, which supplies a name and a coordinator.");
        }
        try {
            return new Gid.Owner(properties.clusterId(), participant(name));
        } catch (IllegalArgumentException e) {
            throw new InvalidSettingException(
                    "concordat.cluster-id is '" + properties.clusterId() + "': " + e.getMessage() + ".",
                    "Set concordat.cluster-id to the cluster id of the coordinators.");
        }
    }

    /**
     * Maps {@code Order_Service} to {@code order-service}. The name is stored in prepared transactions, so this mapping
     * must never change. Other characters are left to be rejected: dropping them could give two services one name.
     */
    private static String derivedName(String applicationName) {
        return UserInput.trim(applicationName).toLowerCase(Locale.ROOT).replaceAll("[_. ]", "-");
    }

    private static ParticipantName participant(String name) {
        try {
            return new ParticipantName(name);
        } catch (IllegalArgumentException e) {
            throw new InvalidSettingException(
                    "The name of this participant is '" + name + "': " + e.getMessage() + ".",
                    "Set concordat.participant.name to a valid name, the same on all instances of this service.");
        }
    }
}
