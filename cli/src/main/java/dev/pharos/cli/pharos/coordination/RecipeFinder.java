package dev.pharos.cli.pharos.coordination;

import static dev.pharos.cli.pharos.services.ConsoleApiClient.objects;

import com.google.gson.JsonObject;
import dev.pharos.cli.pharos.services.ConsoleApiClient;
import dev.pharos.cli.pharos.services.ServicesContext;
import dev.pharos.formats.internal.ApplicationKeys;
import dev.pharos.formats.internal.RecipeKeys.OwnedName;
import dev.pharos.runtime.process.ExitException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;

/**
 * Finds locks or queues by the names that operators use.
 *
 * @param group the command: {@code locks} or {@code queues}
 */
record RecipeFinder(ServicesContext cluster, String group) {
    static final String NAME_FORMS = "NAME is APPLICATION/NAME, or the full name from the list.";

    /** Returns the page with everything whose name contains some text. */
    JsonObject list(String filter) throws InterruptedException {
        JsonObject page = new ConsoleApiClient(cluster).get("coordination", Map.of("only", group, "filter", filter));
        if (page.get("isIncomplete").getAsBoolean()) {
            cluster.warn("The list is incomplete. To narrow it, add a part of a name.");
        }
        return page;
    }

    /**
     * Returns the only lock or queue that a name may mean.
     *
     * @param absent describes that there is none, up to the name
     */
    JsonObject find(String name, String absent) throws InterruptedException {
        if (name.isEmpty()) {
            throw ExitException.badArguments("the name must not be empty");
        }
        String wanted = name.replaceFirst("(?<=.)/$", "");
        JsonObject page = new ConsoleApiClient(cluster).get("coordination", Map.of("only", group, "name", wanted));
        List<JsonObject> found = objects(page, group);
        Optional<JsonObject> exact =
                found.stream().filter(each -> nameOf(each).equals(wanted)).findAny();
        if (found.size() > 1 && exact.isEmpty()) {
            throw ExitException.escapedError(name + " is ambiguous; specify one of: "
                    + found.stream().map(RecipeFinder::nameOf).collect(Collectors.joining(", ")));
        }
        if (page.get("isIncomplete").getAsBoolean() && exact.isEmpty()) {
            throw ExitException.escapedError(
                    "the member could not search all keys in time; specify the full name, such as apps/APP/" + group
                            + "/NAME");
        }
        return exact.or(() -> found.stream().findAny())
                .orElseThrow(() -> ExitException.escapedError(
                        absent + " " + name + ", or this user may not read it; see: pharos " + group + " list"));
    }

    static String matching(String filter) {
        return filter.isEmpty() ? "" : " with \"" + filter + "\" in its name";
    }

    static String nameOf(JsonObject recipe) {
        return recipe.get("name").getAsString();
    }

    /**
     * Rejects a name without its owner for a change that nobody reviews. Many applications use the same names, and the
     * only match at this moment may be another team's.
     */
    void requireOwnerIn(String given, JsonObject recipe) {
        String caller = ApplicationKeys.of(
                        cluster.client().application(), cluster.client().user())
                .name();
        if (OwnedName.parse(nameOf(recipe))
                .filter(owned -> owned.name().equals(given.replaceFirst("/$", ""))
                        && !owned.owner().equals(caller))
                .isPresent()) {
            throw ExitException.escapedError("nothing was changed, because " + given
                    + " does not say whose it is. If you mean " + nameOf(recipe) + ", use that name");
        }
    }
}
