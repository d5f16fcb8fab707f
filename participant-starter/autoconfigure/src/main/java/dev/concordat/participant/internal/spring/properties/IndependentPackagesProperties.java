package dev.concordat.participant.internal.spring.properties;

import dev.concordat.participant.internal.detection.IndependentPackages;
import dev.concordat.participant.internal.spring.settings.InvalidSettingException;
import java.util.List;
import java.util.regex.Pattern;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.boot.context.properties.bind.DefaultValue;
import org.springframework.core.env.Environment;

/**
 * Code whose local transactions are never branches.
 *
 * @param independentPackages packages or classes whose own local transactions commit immediately and are not rolled back with the
 *     global transaction, in addition to built-in ones such as Spring Session and ShedLock
 */
@ConfigurationProperties(IndependentPackagesProperties.PREFIX)
public record IndependentPackagesProperties(@DefaultValue List<String> independentPackages) {

    static final String PREFIX = "concordat.participant";

    private static final Pattern NAME = Pattern.compile(
            "\\p{javaJavaIdentifierStart}\\p{javaJavaIdentifierPart}*(\\.\\p{javaJavaIdentifierStart}\\p{javaJavaIdentifierPart}*)*");

    /** Binds directly, because post-processors need the value before properties beans exist. */
    public static IndependentPackages read(Environment environment) {
        List<String> names = Binder.get(environment)
                .bindOrCreate(PREFIX, IndependentPackagesProperties.class)
                .independentPackages();
        for (String name : names) {
            if (!NAME.matcher(name).matches()) {
                throw new InvalidSettingException(
                        "concordat.participant.independent-packages contains '" + name
                                + "', which is not the name of a package or class.",
                        "Write names such as com.example.locks, without wildcards. Subpackages are included.");
            }
        }
        return new IndependentPackages(names);
    }
}
