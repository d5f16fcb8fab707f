package dev.concordat.participant.autoconfigure;

import static org.assertj.core.api.Assertions.assertThat;

import dev.concordat.protocol.internal.settings.SettingFinding;
import dev.concordat.protocol.internal.settings.SettingsCheck;
import dev.concordat.verification.support.SpellingBinder;
import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Checks that every spelling of every property of the starter is either bound or reported, but never both. */
@Tag("slow")
class RelaxedBindingTest {

    @Test
    void everyKeyIsBoundOrReported() throws IOException {
        SpellingBinder binder = new SpellingBinder();

        List<String> reported = SettingsCheck.run(binder.environment(), "", name -> false, false).stream()
                .map(SettingFinding::key)
                .toList();

        assertThat(binder.spellings()).hasSizeGreaterThan(1_000);
        assertThat(binder.problems(reported)).isEmpty();
    }
}
