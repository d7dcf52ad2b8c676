%% Asks a region whether it is primary: GET of its page /primary, which answers 200 only on the primary.
-module(warren_dns_question).

-export([ask_region/2, parse_answer/1]).

-export_type([endpoint/0]).

%% url: of the page; name: that the server's certificate must have.
-type endpoint() :: #{url := string(), name := string()}.

%% Milliseconds to connect to the region, and as many for its answer.
-define(TIMEOUT, 1000).

-spec ask_region(endpoint(), file:filename()) -> warren_dns_choice:answer().
ask_region(#{url := Url, name := Name}, Authority) ->
    Match = public_key:pkix_verify_hostname_match_fun(https),
    Tls = [{verify, verify_peer}, {cacertfile, Authority}, {depth, 2},
           {server_name_indication, Name}, {customize_hostname_check, [{match_fun, Match}]}],
    Options = [{ssl, Tls}, {timeout, ?TIMEOUT}, {connect_timeout, ?TIMEOUT}, {autoredirect, false}],
    parse_answer(httpc:request(get, {Url, [{"connection", "close"}]}, Options, [{body_format, binary}])).

%% The answer's text says the epoch: "primary at epoch 4".
-spec parse_answer({ok, term()} | {error, term()}) -> warren_dns_choice:answer().
parse_answer({ok, {{_, 200, _}, _, Text}}) when is_binary(Text) ->
    case re:run(Text, "at epoch ([0-9]{1,18})", [{capture, all_but_first, binary}]) of
        {match, [Epoch]} -> {primary, binary_to_integer(Epoch)};
        nomatch -> {primary, 0}
    end;
parse_answer(_) -> no.
