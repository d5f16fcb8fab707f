/** Reports at startup which beans participate in global transactions. */
@NullMarked
package dev.concordat.participant.internal.report;

import org.jspecify.annotations.NullMarked;
