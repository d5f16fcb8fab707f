package dev.concordat.protocol.internal.settings;

import dev.concordat.protocol.internal.DurationText;
import java.util.Optional;
import java.util.regex.Pattern;

/**
 * Reports a duration without a unit, which Spring reads as milliseconds. That can be what the user meant, so it is
 * normally a warning. It is fatal when the number is plausible only as seconds.
 */
final class UnitlessDuration {

    private static final Pattern NUMBER = Pattern.compile("\\+?[0-9]{1,15}");

    /** A value this many times shorter than the default is far closer to the default when read as seconds. */
    private static final int IMPLAUSIBLE_FACTOR = 250;

    private UnitlessDuration() {}

    static Optional<SettingFinding> check(Setting setting, String value) {
        long number = NUMBER.matcher(value).matches() ? Long.parseLong(value) : 0;
        if (number == 0) {
            return Optional.empty();
        }
        String defaultValue = setting.defaultValue();
        // A multiple of 1,000 looks like whole seconds that were converted on purpose.
        boolean fatal = defaultValue != null
                && number % 1_000 != 0
                && !NUMBER.matcher(defaultValue).matches()
                && number * IMPLAUSIBLE_FACTOR
                        <= DurationText.parse(defaultValue).toMillis();
        return Optional.of(new SettingFinding(
                setting.name(),
                number + " has no unit, so it means " + number + " milliseconds",
                "Write " + number + "s for seconds or " + number + "ms for milliseconds (other units are m, h and d)",
                SettingFinding.Severity.fatalIf(fatal)));
    }
}
