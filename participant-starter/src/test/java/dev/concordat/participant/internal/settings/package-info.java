/** Tests of the settings that are read at run time. */
@NullMarked
package dev.concordat.participant.internal.settings;

import org.jspecify.annotations.NullMarked;
