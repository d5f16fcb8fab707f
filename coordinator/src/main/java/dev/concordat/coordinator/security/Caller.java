package dev.concordat.coordinator.security;

import dev.concordat.protocol.ParticipantName;
import java.util.Arrays;
import java.util.EnumSet;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The sender of a request, as identified by {@link AccessRules}.
 *
 * @param principal the name under which it owns transactions; null if it uses a shared token or needs none
 * @param name the name recorded with operator actions; never a secret
 */
public record Caller(@Nullable String principal, String name, Set<Role> roles) {

    static final String ANYONE = "anyone";

    private static final Set<Role> ALL = Set.of(Role.values());
    private static final Set<Role> ALL_BUT_OPERATOR = Set.copyOf(EnumSet.complementOf(EnumSet.of(Role.OPERATOR)));

    public Caller {
        roles = Set.copyOf(roles);
    }

    /** Creates a named caller. It keeps the participant role only if its name is a valid participant name. */
    public static Caller named(String principal, Set<Role> roles) {
        Set<Role> usable = EnumSet.noneOf(Role.class);
        usable.addAll(roles);
        if (!isParticipantName(principal)) {
            usable.remove(Role.PARTICIPANT);
        }
        return new Caller(principal, principal, usable);
    }

    static boolean isParticipantName(String text) {
        try {
            return new ParticipantName(text).value().equals(text);
        } catch (IllegalArgumentException malformed) {
            return false;
        }
    }

    /** Creates a caller known only by its address, with every role except operator. */
    static Caller unnamed(String kind, String address) {
        return new Caller(null, kind + " at " + address, ALL_BUT_OPERATOR);
    }

    /** Creates an operator known only by its address. */
    static Caller unnamedOperator(String kind, String address) {
        return new Caller(null, kind + " at " + address, ALL);
    }

    /** Whether the caller may read a transaction of the given owner, which is null for an unowned one. */
    public boolean mayRead(@Nullable String owner) {
        return owner == null || owner.equals(principal) || hasAnyRole(Role.VIEWER);
    }

    /** Whether the caller has one of the roles or is an operator. */
    public boolean hasAnyRole(Role... allowed) {
        return isOperator() || Arrays.stream(allowed).anyMatch(roles::contains);
    }

    /**
     * Whether the caller may act as this participant: it is that participant, an unnamed participant, or an operator.
     */
    public boolean mayActAs(String participant) {
        return isOperator()
                || (roles.contains(Role.PARTICIPANT) && (principal == null || principal.equals(participant)));
    }

    /** Whether the caller has presented no credential. */
    public boolean isAnyone() {
        return principal == null && name.startsWith(ANYONE);
    }

    public boolean isOperator() {
        return roles.contains(Role.OPERATOR);
    }
}
