/** Tests of the participation report. */
@NullMarked
package dev.concordat.participant.internal.report;

import org.jspecify.annotations.NullMarked;
