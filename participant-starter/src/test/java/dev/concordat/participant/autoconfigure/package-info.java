/** Tests of the auto-configuration: which beans exist, and which conditions fail startup. */
@NullMarked
package dev.concordat.participant.autoconfigure;

import org.jspecify.annotations.NullMarked;
