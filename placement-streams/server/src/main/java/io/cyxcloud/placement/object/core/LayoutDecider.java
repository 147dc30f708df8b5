package io.cyxcloud.placement.object.core;

import io.cyxcloud.events.object.ObjectCommand.AdoptRows;
import io.cyxcloud.events.object.ObjectCommand.AdvanceGrowth;
import io.cyxcloud.events.value.Bytes;
import io.cyxcloud.placement.api.row.GrowthPhase;
import io.cyxcloud.placement.api.row.LayoutRow;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/** Decides how the commands of a growth change an object partition's layout. */
public final class LayoutDecider {
    private LayoutDecider() {}

    /**
     * Returns the layout after a step, or null if the step is out of turn. CLEAR and PRUNE continue
     * with {@link #afterBatch}.
     */
    public static @Nullable LayoutRow advance(
            LayoutRow layout, AdvanceGrowth command, long offset) {
        if (!isDue(layout, command)) {
            return null;
        }
        int target = command.targetCount();
        long generation = layout.generation();
        long base = layout.offsetBase();
        return switch (command.step()) {
            case BEGIN ->
                    new LayoutRow(
                            GrowthPhase.COPYING,
                            layout.count(),
                            target,
                            command.generation(),
                            Bytes.EMPTY,
                            base);
            case CLEAR ->
                    new LayoutRow(
                            GrowthPhase.CLEARING,
                            0,
                            target,
                            command.generation(),
                            layout.phase() == GrowthPhase.CLEARING ? layout.cursor() : Bytes.EMPTY,
                            0);
            case SEAL ->
                    new LayoutRow(
                            GrowthPhase.SEALED,
                            layout.count(),
                            target,
                            generation,
                            Bytes.EMPTY,
                            base + offset + 1);
            case SWITCH ->
                    new LayoutRow(
                            GrowthPhase.SWITCHED, target, target, generation, Bytes.EMPTY, base);
            case OPEN ->
                    new LayoutRow(
                            hidesRows(layout) ? GrowthPhase.PRUNING : GrowthPhase.STABLE,
                            target,
                            target,
                            generation,
                            Bytes.EMPTY,
                            base);
            case ABANDON -> abandon(layout, command.generation());
            case PRUNE, RENEW -> layout;
        };
    }

    private static boolean isDue(LayoutRow layout, AdvanceGrowth command) {
        GrowthPhase phase = layout.phase();
        int target = command.targetCount();
        boolean isCurrent = target == layout.targetCount();
        if (command.generation() < layout.generation()) {
            return false; // The generation never falls, so this fences every earlier attempt.
        }
        boolean isLater = command.generation() > layout.generation();
        return switch (command.step()) {
            case BEGIN ->
                    phase == GrowthPhase.STABLE
                            && target > layout.count()
                            && target % layout.count() == 0;
            case CLEAR ->
                    phase == GrowthPhase.CLEARING || (phase == GrowthPhase.ADOPTING && isLater);
            case ABANDON -> isLater && layout.canAbandon();
            case RENEW, SEAL -> isCurrent && phase == GrowthPhase.COPYING;
            case SWITCH -> isCurrent && phase == GrowthPhase.SEALED;
            case OPEN -> isCurrent && phase == GrowthPhase.SWITCHED;
            case PRUNE -> isCurrent && phase == GrowthPhase.PRUNING;
        };
    }

    /** Returns the layout of a parent that drops its journal, or a child that drops its rows. */
    public static LayoutRow abandon(LayoutRow layout, long generation) {
        int count = layout.count();
        long base = layout.offsetBase();
        return layout.phase() == GrowthPhase.COPYING || layout.phase() == GrowthPhase.SEALED
                ? new LayoutRow(GrowthPhase.PRUNING, count, count, generation, Bytes.EMPTY, base)
                : new LayoutRow(GrowthPhase.CLEARING, 0, 0, generation, Bytes.EMPTY, 0);
    }

    /** Returns the layout after clearing or pruning up to a cursor, which is empty at the end. */
    public static LayoutRow afterBatch(LayoutRow layout, Bytes cursor) {
        GrowthPhase next =
                layout.phase() == GrowthPhase.CLEARING ? GrowthPhase.ADOPTING : GrowthPhase.STABLE;
        return with(layout, cursor.size() == 0 ? next : layout.phase(), cursor);
    }

    /**
     * Returns the layout after a page, or null if the page is out of turn. An overlapping page may
     * bring older values, but their changes are in the journal after its end.
     */
    public static @Nullable LayoutRow adopt(LayoutRow layout, AdoptRows page) {
        int target = page.targetCount();
        byte[] cursor = layout.cursor().toArray();
        if (layout.phase() != GrowthPhase.ADOPTING
                || target != layout.targetCount()
                || page.generation() != layout.generation()
                || Arrays.compareUnsigned(page.after().toArray(), cursor) > 0
                || Arrays.compareUnsigned(cursor, page.upTo().toArray()) > 0) {
            return null;
        }
        return page.offsetBase() == 0
                ? with(layout, GrowthPhase.ADOPTING, page.upTo())
                : new LayoutRow(
                        GrowthPhase.SWITCHED,
                        target,
                        target,
                        page.generation(),
                        page.upTo(),
                        page.offsetBase());
    }

    /** Returns whether a parent has rows that it no longer owns. A switched child has a cursor. */
    public static boolean hidesRows(LayoutRow layout) {
        return layout.phase() == GrowthPhase.PRUNING
                || (layout.phase() == GrowthPhase.SWITCHED && layout.cursor().size() == 0);
    }

    private static LayoutRow with(LayoutRow layout, GrowthPhase phase, Bytes cursor) {
        return new LayoutRow(
                phase,
                layout.count(),
                layout.targetCount(),
                layout.generation(),
                cursor,
                layout.offsetBase());
    }
}
