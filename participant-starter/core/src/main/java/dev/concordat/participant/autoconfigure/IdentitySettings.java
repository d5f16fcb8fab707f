package dev.concordat.participant.autoconfigure;

import dev.concordat.participant.internal.branch.Gid;
import dev.concordat.participant.internal.lifecycle.Identity;
import dev.concordat.participant.internal.settings.InvalidSettingException;
import dev.concordat.protocol.ParticipantName;
import dev.concordat.protocol.internal.TypedText;
import java.util.Locale;
import java.util.UUID;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/** Derives the {@link Identity} from the settings, and validates them. */
final class IdentitySettings {

    private static final int LIFE = 8;
    private static final ParticipantName NOBODY = new ParticipantName("nobody");

    private IdentitySettings() {}

    static Identity of(ConcordatProperties properties, @Nullable String applicationName) {
        return of(properties, applicationName, () -> false);
    }

    /**
     * Creates the identity. There is no default participant name, because names are stored durably. {@code idle}
     * returns true if no name is needed because no database can participate.
     */
    static Identity of(ConcordatProperties properties, @Nullable String applicationName, BooleanSupplier idle) {
        String given = properties.participant().instance();
        String random = UUID.randomUUID().toString();
        String instance = given == null ? random : given;
        String life = given == null ? random : given + "." + random.substring(0, LIFE);
        try {
            return new Identity(owner(properties, applicationName), instance, life, null);
        } catch (InvalidSettingException e) {
            if (!idle.getAsBoolean()) {
                throw e;
            }
            return new Identity(
                    new Gid.Owner(properties.clusterId(), NOBODY), instance, life, e.getMessage() + " " + e.remedy());
        }
    }

    private static Gid.Owner owner(ConcordatProperties properties, @Nullable String applicationName) {
        String set = properties.participant().name();
        String name = set == null && applicationName != null ? derivedName(applicationName) : set;
        if (name == null || name.isBlank()) {
            throw new InvalidSettingException(
                    "This service has no participant name, which global transactions require.",
                    "Set concordat.participant.name or spring.application.name to"
                            + " the same value on all instances of this service.");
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
        return TypedText.trim(applicationName).toLowerCase(Locale.ROOT).replaceAll("[_. ]", "-");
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
