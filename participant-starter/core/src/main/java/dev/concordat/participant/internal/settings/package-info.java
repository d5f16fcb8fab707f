/** The exception for a setting that prevents the application from starting. */
@NullMarked
package dev.concordat.participant.internal.settings;

import org.jspecify.annotations.NullMarked;
