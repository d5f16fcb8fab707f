package dev.concordat.coordinator.security;

import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import javax.naming.InvalidNameException;
import javax.naming.ldap.LdapName;
import javax.naming.ldap.Rdn;
import javax.security.auth.x500.X500Principal;
import org.jspecify.annotations.Nullable;

/**
 * Identifies a caller by the common name of its certificate, which the TLS connection has already verified. Operators
 * and viewers are listed by name. Any other certificate from the CA is a service, with the client and participant roles
 * under that name. Roles in a certificate are ignored, because roles change without a new certificate. Pure.
 */
public final class CertificateRules {

    /** Matches names that are safe to put in log lines and responses unescaped. */
    private static final Pattern NAME = Pattern.compile("[A-Za-z0-9][A-Za-z0-9._@-]{0,62}");

    private final Set<String> operators;
    private final Set<String> viewers;

    /**
     * Creates the rules from lists of common names. A name on both lists is an operator.
     *
     * @throws IllegalArgumentException if a name is not a valid common name; the message includes it
     */
    public CertificateRules(List<String> operators, List<String> viewers) {
        this.operators = validateNames(operators);
        this.viewers = validateNames(viewers);
    }

    private static Set<String> validateNames(List<String> names) {
        names.stream().filter(name -> !NAME.matcher(name).matches()).findFirst().ifPresent(name -> {
            throw new IllegalArgumentException("'" + name.replaceAll("\\p{Cntrl}", "?")
                    + "' is no common name of at most" + " 63 letters, digits and . _ @ -");
        });
        return new TreeSet<>(names);
    }

    /** Returns the common name, or null unless the subject has exactly one and it is valid. */
    public static @Nullable String nameOf(X500Principal subject) {
        try {
            List<Rdn> parts = new LdapName(subject.getName()).getRdns();
            List<Rdn> names = parts.stream()
                    .filter(part -> part.getType().equalsIgnoreCase("CN"))
                    .toList();
            boolean isUnambiguous = names.size() == 1 && parts.stream().allMatch(part -> part.size() == 1);
            return isUnambiguous
                            && names.getFirst().getValue() instanceof String name
                            && NAME.matcher(name).matches()
                    ? name
                    : null;
        } catch (InvalidNameException malformed) {
            return null;
        }
    }

    Caller callerOf(String name) {
        if (operators.contains(name)) {
            return Caller.named(name, EnumSet.allOf(Role.class));
        }
        return Caller.named(name, viewers.contains(name) ? Set.of(Role.VIEWER) : Set.of(Role.CLIENT, Role.PARTICIPANT));
    }
}
