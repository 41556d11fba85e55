package dev.pharos.cli.frame;

import dev.pharos.cli.frame.ShellCompletion.CompletionNode.Choice;
import java.util.List;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;

/**
 * Generates completion scripts for shells. A script finds the command in the line, and completes a word that begins
 * with a dash to its flags. Other words are completed to subcommands or values if the command has any, otherwise to
 * files.
 */
public final class ShellCompletion {
    public static final List<String> SHELLS = List.of("bash", "zsh", "fish", "powershell");

    private final String program;
    private final List<CompletionNode> nodes;
    private final List<Choice> commonFlags;

    /**
     * Creates the completion of one program.
     *
     * @param nodes the program itself, and then all groups and commands
     * @param commonFlags flags of all commands
     */
    public ShellCompletion(String program, List<CompletionNode> nodes, List<Choice> commonFlags) {
        this.program = program;
        this.nodes = List.copyOf(nodes);
        this.commonFlags = List.copyOf(commonFlags);
    }

    /**
     * The script for one of {@link #SHELLS}.
     *
     * @throws IllegalArgumentException if the shell is not supported
     */
    public String script(String shell) {
        String template = switch (shell) {
            case "bash" -> bash();
            case "zsh" -> zsh();
            case "fish" -> fish();
            case "powershell" -> powershell();
            default -> throw new IllegalArgumentException("unsupported shell " + shell);
        };
        return template.replace("TOOL", program);
    }

    private String bash() {
        return """
                # Bash completion for TOOL. Source this file, or put it in the bash completion directory.
                _TOOL() {
                    local word=${COMP_WORDS[COMP_CWORD]} place=TOOL words= flags= i
                    for ((i = 1; i < COMP_CWORD; i++)); do
                        case "$place ${COMP_WORDS[i]}" in
                """
                + forEachCommand(node ->
                        "            " + quote(node.joinedPath()) + ") place=" + quote(node.joinedPath()) + " ;;\n")
                + """
                        esac
                    done
                    case $place in
                """
                + forEachNode(node -> "        " + quote(node.joinedPath()) + ") words="
                        + quote(texts(node.arguments())) + " flags=" + quote(texts(node.flags())) + " ;;\n")
                + "    esac\n"
                + "    if [[ $word == -* ]]; then\n"
                + "        words=\"$flags " + texts(commonFlags) + "\"\n"
                + """
                    fi
                    COMPREPLY=($(compgen -W "$words" -- "$word"))
                }
                complete -o bashdefault -o default -F _TOOL TOOL
                """;
    }

    private String zsh() {
        return """
                #compdef TOOL
                # Zsh completion for TOOL. Source this file, or save it as _TOOL in a directory of $fpath.
                _TOOL() {
                    local place=TOOL i
                    local -a choices flags
                    for ((i = 2; i < CURRENT; i++)); do
                        case "$place ${words[i]}" in
                """
                + forEachCommand(node ->
                        "            (" + quote(node.joinedPath()) + ") place=" + quote(node.joinedPath()) + " ;;\n")
                + """
                        esac
                    done
                    case $place in
                """
                + forEachNode(node -> "        (" + quote(node.joinedPath()) + ") choices=("
                        + described(node.arguments()) + ") flags=(" + described(node.flags()) + ") ;;\n")
                + "    esac\n"
                + "    if [[ ${words[CURRENT]} == -* ]]; then\n"
                + "        choices=($flags " + described(commonFlags) + ")\n"
                + """
                    fi
                    if (( $#choices )); then
                        _describe TOOL choices
                    else
                        _files
                    fi
                }
                if [ "${funcstack[1]}" = _TOOL ]; then
                    _TOOL "$@"
                else
                    compdef _TOOL TOOL
                fi
                """;
    }

    private String fish() {
        return """
                # Fish completion for TOOL. Source this file, or save it as ~/.config/fish/completions/TOOL.fish.
                function __TOOL_choices
                    set -l place TOOL
                    for word in (commandline -opc)[2..-1]
                        switch "$place $word"
                            case \
                """
                + nodes.stream()
                        .filter(node -> !node.isProgram())
                        .map(node -> quoteForFish(node.joinedPath()))
                        .collect(Collectors.joining(" "))
                + """

                                set place "$place $word"
                        end
                    end
                    if string match -q -- '-*' (commandline -ct)
                        switch $place
                """
                + forEachNode(node -> fish(node.joinedPath(), node.flags()))
                + "        end\n"
                + lines("        ", commonFlags)
                + """
                    else
                        switch $place
                """
                + forEachNode(node -> fish(node.joinedPath(), node.arguments()))
                + """
                        end
                    end
                end
                complete -c TOOL -n 'count (__TOOL_choices) >/dev/null' -f
                complete -c TOOL -a '(__TOOL_choices)'
                """;
    }

    private static String fish(String path, List<Choice> choices) {
        return choices.isEmpty()
                ? ""
                : "            case " + quoteForFish(path) + "\n" + lines("                ", choices);
    }

    private static String lines(String indent, List<Choice> choices) {
        return join(
                choices,
                choice -> indent + "printf '%s\\t%s\\n' " + quoteForFish(choice.text()) + " "
                        + quoteForFish(choice.description()) + "\n",
                "");
    }

    private String powershell() {
        return """
                # PowerShell completion for TOOL. Run: TOOL completion powershell | Out-String | Invoke-Expression
                Register-ArgumentCompleter -Native -CommandName TOOL -ScriptBlock {
                    param($word, $line, $position)
                    $words = @{
                """
                + forEachNode(node -> "        " + quoteForPowerShell(node.joinedPath()) + " = "
                        + quoteForPowerShell(texts(node.arguments())) + "\n")
                + "    }\n    $flags = @{\n"
                + forEachNode(node -> "        " + quoteForPowerShell(node.joinedPath()) + " = "
                        + quoteForPowerShell(texts(node.flags())) + "\n")
                + "    }\n    $everywhere = "
                + quoteForPowerShell(texts(commonFlags))
                + """

                    $place = 'TOOL'
                    foreach ($each in $line.CommandElements | Select-Object -Skip 1) {
                        if ($each.Extent.EndOffset -lt $position -and $words.ContainsKey("$place $each")) {
                            $place = "$place $each"
                        }
                    }
                    $choices = if ("$word".StartsWith('-')) { "$($flags[$place]) $everywhere" } else { $words[$place] }
                    $choices.Split(' ') | Where-Object { $_ -and $_.StartsWith("$word") } | ForEach-Object {
                        [System.Management.Automation.CompletionResult]::new($_)
                    }
                }
                """;
    }

    /** Formats all groups and commands, without the program itself. */
    private String forEachCommand(Function<CompletionNode, String> line) {
        return join(nodes.stream().filter(node -> !node.isProgram()).toList(), line, "");
    }

    private String forEachNode(Function<CompletionNode, String> line) {
        return join(nodes, line, "");
    }

    private static String texts(List<Choice> choices) {
        return join(choices, Choice::text, " ");
    }

    private static String described(List<Choice> choices) {
        UnaryOperator<String> plain = text -> text.replace("\\", "\\\\").replace(":", "\\:");
        return join(
                choices, choice -> quote(plain.apply(choice.text()) + ":" + plain.apply(choice.description())), " ");
    }

    private static <T> String join(List<T> parts, Function<T, String> form, String between) {
        return parts.stream().map(form).collect(Collectors.joining(between));
    }

    /** Quoted for bash and zsh. */
    private static String quote(String text) {
        return "'" + text.replace("'", "'\\''") + "'";
    }

    /** Quoted for fish. */
    private static String quoteForFish(String text) {
        return "'" + text.replace("\\", "\\\\").replace("'", "\\'") + "'";
    }

    /** Quoted for PowerShell. */
    private static String quoteForPowerShell(String text) {
        return "'" + text.replace("'", "''") + "'";
    }

    /**
     * A command, or a group of commands, for which a shell completes arguments.
     *
     * @param path the name of the program, followed by those of the group and the command
     * @param arguments the possible next arguments: names of subcommands, or values
     * @param flags the flags of the command, without the common ones
     */
    public record CompletionNode(List<String> path, List<Choice> arguments, List<Choice> flags) {
        /** A possible completion with its description. */
        public record Choice(String text, String description) {
            public static List<Choice> ofFlags(List<Flag> flags) {
                return flags.stream()
                        .map(flag -> new Choice("--" + flag.name(), flag.description()))
                        .toList();
            }
        }

        public CompletionNode {
            path = List.copyOf(path);
            arguments = List.copyOf(arguments);
            flags = List.copyOf(flags);
        }

        String joinedPath() {
            return String.join(" ", path);
        }

        boolean isProgram() {
            return path.size() == 1;
        }
    }
}
