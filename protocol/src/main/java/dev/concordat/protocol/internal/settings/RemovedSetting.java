package dev.concordat.protocol.internal.settings;

import dev.concordat.protocol.internal.UserInput;
import dev.concordat.protocol.internal.settings.SettingFinding.Severity;
import java.util.Objects;
import java.util.Optional;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.core.convert.ConversionException;
import org.springframework.core.convert.support.DefaultConversionService;
import org.springframework.core.env.Environment;

/**
 * Checks a property that the metadata lists with the deprecation level {@code error}. Its {@code defaultValue} is the value
 * that matches the present behaviour. Any other is fatal, because ignoring it would change the application silently. A property
 * without a {@code defaultValue} accepts every value, which is never shown.
 */
final class RemovedSetting {

    private RemovedSetting() {}

    /** Reads the value with the binder, so only the effective one counts, also from a source that cannot list its keys. */
    static Optional<SettingFinding> check(Setting setting, Environment environment) {
        return Optional.ofNullable(Binder.get(environment)
                        .bind(setting.name(), String.class)
                        .orElse(null))
                .map(value -> finding(setting, UserInput.trim(value)));
    }

    private static SettingFinding finding(Setting setting, String value) {
        String step = Objects.requireNonNull(setting.upgradeStep()).replaceFirst("\\.$", "");
        String accepted = setting.defaultValue();
        return accepted == null || means(value, accepted, setting.type())
                ? new SettingFinding(setting.name(), "it has no effect", step, Severity.REDUNDANT)
                : new SettingFinding(
                        setting.name(),
                        "it was removed, and its value '" + value
                                + "' asks for a behaviour that this version does not have",
                        step,
                        Severity.FATAL);
    }

    /** Compares as the binder converts: an empty flag or enum is not set, but an empty text is a value. */
    private static boolean means(String value, String accepted, String type) {
        if (type.equals(String.class.getName())) {
            return value.equals(accepted);
        }
        if (value.isEmpty()) {
            return true;
        }
        return type.equals(Boolean.class.getName())
                ? isFlag(value, Boolean.parseBoolean(accepted))
                : Setting.normalize(value).equals(Setting.normalize(accepted));
    }

    private static boolean isFlag(String value, boolean accepted) {
        try {
            return Objects.equals(
                    accepted, DefaultConversionService.getSharedInstance().convert(value, Boolean.class));
        } catch (ConversionException notAFlag) {
            return false;
        }
    }
}
