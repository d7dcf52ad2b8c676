%% Lets a broker trust the CAs of `broker.client_ca` for applications only.
%%
%% RabbitMQ logs a certificate in as the user of its common name, whichever trusted CA has signed it. So the
%% TLS handshake fails for the name of one of warren's users or of an administrator, unless the signature is
%% that of the stack's CA. An issuer's name would prove nothing: any CA can take any name.
-module(warren_client_ca).

-export([start/3, verify/3]).

%% The file of the stack's CA, the names of warren's users, and the prefixes of further ones.
-type rules() :: {file:filename(), [string()], [string()]}.

%% Milliseconds between two looks at the CAs' files.
-define(EVERY, 10_000).

%% Erlang takes one file of CAs. Writes it from those of two Secrets, and again when they change.
-spec start(file:filename(), file:filename(), file:filename()) -> pid().
start(Stack, Clients, Bundle) ->
    ok = bundle(Stack, Clients, Bundle),
    spawn(fun Again() ->
                  timer:sleep(?EVERY),
                  case bundle(Stack, Clients, Bundle) of
                      ok -> ok;
                      {error, Reason} -> logger:warning("broker.client_ca: ~ts: ~tp", [Bundle, Reason])
                  end,
                  certificates(Clients) =:= [] andalso
                      logger:warning("broker.client_ca: its Secret is missing, or has no certificate (PEM) "
                                     "under its key; applications' client certificates are refused"),
                  Again()
          end).

-spec bundle(file:filename(), file:filename(), file:filename()) -> ok | {error, term()}.
bundle(Stack, Clients, Bundle) ->
    Text = public_key:pem_encode([{'Certificate', Der, not_encrypted}
                                  || {Der, _} <- certificates(Stack) ++ certificates(Clients)]),
    case file:read_file(Bundle) =:= {ok, Text} orelse file:write_file(Bundle ++ ".new", Text) of
        true -> ok;
        ok -> file:rename(Bundle ++ ".new", Bundle);
        Error -> Error
    end.

%% None if the file is missing or damaged, which must not stop the links.
-spec certificates(file:filename()) -> [{binary(), tuple()}].
certificates(File) ->
    try
        {ok, Text} = file:read_file(File),
        [{Der, public_key:pkix_decode_cert(Der, otp)}
         || {'Certificate', Der, not_encrypted} <- public_key:pem_decode(Text)]
    catch
        error:_ -> []
    end.

%% The `verify_fun` of ssl. All but the last clause are its default.
-spec verify(tuple(), term(), rules()) -> {valid | unknown, rules()} | {fail, term()}.
verify(_, {bad_cert, _} = Reason, _) -> {fail, Reason};
verify(_, {extension, _}, Rules) -> {unknown, Rules};
verify(_, valid, Rules) -> {valid, Rules};
verify(Certificate, valid_peer, {Stack, _, _} = Rules) ->
    Der = public_key:pkix_encode('OTPCertificate', Certificate, otp),
    Name = rabbit_ssl:peer_cert_auth_name(Der),
    case is_binary(Name) andalso reserved(Name, Rules) andalso not signed(Der, Stack) of
        false -> {valid, Rules};
        true ->
            logger:warning("broker.client_ca: refused a certificate for the reserved user ~tp", [Name]),
            {fail, reserved_user}
    end.

-spec reserved(binary(), rules()) -> boolean().
reserved(Name, {_, Names, Prefixes} = Rules) ->
    Text = binary_to_list(Name),
    lists:member(Text, Names)
        orelse lists:any(fun(Prefix) -> lists:prefix(Prefix, Text) end, Prefixes)
        orelse administrator(Name)
        %% MQTT reads a name as <vhost>:<user>.
        orelse lists:any(fun(User) -> reserved(User, Rules) end, tl(binary:split(Name, <<":">>))).

-spec administrator(binary()) -> boolean().
administrator(Name) ->
    case rabbit_auth_backend_internal:lookup_user(Name) of
        %% Tags are atoms in RabbitMQ 4.3, and binaries in 4.4.
        {ok, User} ->
            lists:any(fun(Tag) -> Tag =:= administrator orelse Tag =:= <<"administrator">> end,
                      internal_user:get_tags(User));
        {error, not_found} -> false
    end.

-spec signed(binary(), file:filename()) -> boolean().
signed(Der, File) ->
    lists:any(fun({_, Authority}) ->
                      element(1, public_key:pkix_path_validation(Authority, [Der], [])) =:= ok
              end, certificates(File)).
